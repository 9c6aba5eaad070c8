# Real processes, real tokens, stock tools: this build's own programs from build/PRESET/bin/. main.cpp sees to it
# that none is left.
quorate_test_library(quorate_test_end_to_end
  SOURCES main.cpp dev_quorum.cpp port.cpp shell.cpp sshd.cpp
  LINK quorate::crypto_base quorate_test_main)

set(labels_artifacts whole_run)
foreach(suite approvals artifacts attest audit ci failures trust)
  quorate_test(end_to_end_${suite}_test TOGETHER
    SOURCES ${suite}_test.cpp
    LINK quorate_test_end_to_end quorate::crypto_base quorate::proto_ssh
    LABELS end_to_end ${labels_${suite}})
  add_dependencies(end_to_end_${suite}_test quorate quorate-node)
endforeach()

# A service that calls the operations. It must not link client/cli.
quorate_test(end_to_end_operations_test TOGETHER
  SOURCES operations_test.cpp
  LINK quorate_test_end_to_end quorate::client_operations
  LABELS end_to_end)
add_dependencies(end_to_end_operations_test quorate quorate-node)

# A device that has its bad days.
add_library(quorate_sick_token MODULE sick_token.cpp)
target_include_directories(quorate_sick_token PRIVATE ${PROJECT_SOURCE_DIR})
target_link_libraries(quorate_sick_token PRIVATE quorate_warnings PkgConfig::p11kit ${CMAKE_DL_LIBS})
target_sources(end_to_end_failures_test PRIVATE sick_token_test.cpp)
target_compile_definitions(end_to_end_failures_test PRIVATE QUORATE_SICK_TOKEN="$<TARGET_FILE:quorate_sick_token>")
add_dependencies(end_to_end_failures_test quorate_sick_token)

# Clients that the test plays itself: what no program of ours would say to a node.
set(besides_burst burst.cpp)
foreach(suite burst ceremony lying_coordinator robust)
  quorate_test(end_to_end_${suite}_test TOGETHER
    SOURCES raw_client.cpp ${suite}_test.cpp ${besides_${suite}}
    LINK quorate_test_end_to_end quorate::client_audit quorate::client_rpc quorate::proto_statement quorate::proto_ceremony
    LABELS end_to_end)
  add_dependencies(end_to_end_${suite}_test quorate quorate-node)
endforeach()
add_dependencies(end_to_end_robust_test quorate-node-planted)

# Preloaded into a program that may not be built as this one is, by tools that are not.
add_library(quorate_failing_syncs MODULE failing_syncs.cpp)
target_compile_options(quorate_failing_syncs PRIVATE -fno-sanitize=all)
target_link_options(quorate_failing_syncs PRIVATE -fno-sanitize=all)
target_link_libraries(quorate_failing_syncs PRIVATE quorate_warnings ${CMAKE_DL_LIBS})
target_compile_definitions(end_to_end_burst_test PRIVATE QUORATE_FAILING_SYNCS="$<TARGET_FILE:quorate_failing_syncs>")
add_dependencies(end_to_end_burst_test quorate_failing_syncs)

# Somebody with a node's disk in hand, and a SQL shell.
quorate_test(end_to_end_tampering_test TOGETHER
  SOURCES tampering_test.cpp
  LINK quorate_test_end_to_end quorate::client_home quorate::node_ledger quorate::node_store quorate::proto_ledger
  LABELS end_to_end)
add_dependencies(end_to_end_tampering_test quorate quorate-node)

# A real identity provider, and what a node has to judge its tokens with, in one process.
quorate_test(end_to_end_provider_test TOGETHER
  SOURCES provider.cpp provider_test.cpp
  LINK quorate_test_end_to_end quorate::crypto_base quorate::proto_io quorate_test_provider_key
  LABELS end_to_end heavy)

quorate_test(end_to_end_oidc_test TOGETHER
  SOURCES oidc_test.cpp provider.cpp
  LINK quorate_test_end_to_end quorate::crypto_base quorate::proto_statement quorate_test_provider_key
  LABELS end_to_end heavy)
add_dependencies(end_to_end_oidc_test quorate quorate-node)

quorate_test(end_to_end_attest_token_test TOGETHER
  SOURCES attest_token_test.cpp provider.cpp
  LINK quorate_test_end_to_end quorate::crypto_base quorate_test_provider_key
  LABELS end_to_end heavy)
add_dependencies(end_to_end_attest_token_test quorate quorate-node)

# What an operator makes a node and reviews its policy with; no node runs.
quorate_test(end_to_end_policy_test
  SOURCES init_test.cpp policy_test.cpp
  LINK quorate_test_end_to_end quorate::client_home quorate::crypto_ed25519 quorate::proto_ssh quorate::proto_statement
  LABELS end_to_end)
add_dependencies(end_to_end_policy_test quorate quorate-node)

# Bad days: a quorum that is rude on purpose, and what recordings of an incident say afterwards.
quorate_test(end_to_end_rude_test TOGETHER PLANTED
  SOURCES recording_test.cpp rude_test.cpp
  LINK quorate_test_end_to_end quorate::node_core quorate::proto_encoding quorate::sim_cli
  LABELS end_to_end)
add_dependencies(end_to_end_rude_test quorate quorate-node)

# A browser, from the login page to the page behind it, by way of a provider and two quorums.
quorate_test(end_to_end_login_test TOGETHER
  SOURCES example.cpp login_test.cpp provider.cpp proxies.cpp server.cpp
  LINK quorate_test_end_to_end quorate::crypto_base quorate_test_provider_key
  LABELS end_to_end heavy)
add_dependencies(end_to_end_login_test quorate quorate-node quorate-gateway)

# An access gateway before stock proxies and sshd. Its roots' keys are the test's own.
set(labels_gateway heavy)
set(labels_gateway_sshd whole_run)
foreach(suite gateway gateway_sshd)
  quorate_test(end_to_end_${suite}_test
    SOURCES example.cpp gateway.cpp proxies.cpp server.cpp ${suite}_test.cpp
    LINK quorate_test_end_to_end quorate::crypto_base quorate::proto_attestation quorate::proto_ssh quorate_test_gateway_fixture
    LABELS end_to_end ${labels_${suite}})
  add_dependencies(end_to_end_${suite}_test quorate-gateway)
endforeach()

# Clients and auditors whose pins are older than their roots.
quorate_test(end_to_end_following_test TOGETHER
  SOURCES following_test.cpp
  LINK quorate_test_end_to_end quorate::crypto_base quorate::proto_ssh
  LABELS end_to_end)
add_dependencies(end_to_end_following_test quorate quorate-node)

# `quorate login` by somebody whom no node knows, with a real provider and sshd.
quorate_test(end_to_end_guest_login_test TOGETHER
  SOURCES guest_login_test.cpp provider.cpp server.cpp
  LINK quorate_test_end_to_end quorate::crypto_base quorate_test_provider_key
  LABELS end_to_end heavy)
add_dependencies(end_to_end_guest_login_test quorate quorate-node)
