# Real processes, real tokens, stock tools: this build's own programs from build/PRESET/bin/. main.cpp sees to it
# that none is left.
quorate_test_library(quorate_test_end_to_end
  SOURCES main.cpp dev_quorum.cpp example.cpp port.cpp proxies.cpp server.cpp shell.cpp sshd.cpp
  LINK quorate::crypto_base quorate_test_main)

# What is signed, and an access gateway before sshd. The keys of the gateway's roots are the test's own.
quorate_test(end_to_end_whole_run_test
  SOURCES artifacts_test.cpp gateway.cpp gateway_sshd_test.cpp
  LINK quorate_test_end_to_end quorate::proto_attestation quorate::proto_ssh quorate_test_gateway_fixture
  LABELS end_to_end whole_run)
add_dependencies(end_to_end_whole_run_test quorate quorate-node quorate-gateway)

# What people, operators and a service do. The service calls the operations, so this must not link client/cli.
quorate_test(end_to_end_commands_test
  SOURCES approvals_test.cpp attest_test.cpp audit_test.cpp ci_test.cpp failures_test.cpp following_test.cpp init_test.cpp
          operations_test.cpp policy_test.cpp rude_test.cpp sick_token_test.cpp trust_test.cpp
  LINK quorate_test_end_to_end quorate::client_operations
  LABELS end_to_end)
add_dependencies(end_to_end_commands_test quorate quorate-node quorate_sick_token)

# A device that has its bad days.
add_library(quorate_sick_token MODULE sick_token.cpp)
target_include_directories(quorate_sick_token PRIVATE ${PROJECT_SOURCE_DIR})
target_link_libraries(quorate_sick_token PRIVATE quorate_warnings PkgConfig::p11kit ${CMAKE_DL_LIBS})

# Clients that the test plays itself, which say what no program of ours would; and somebody with a node's disk in hand.
quorate_test(end_to_end_hostile_test
  SOURCES raw_client.cpp burst.cpp burst_test.cpp ceremony_test.cpp lying_coordinator_test.cpp robust_test.cpp tampering_test.cpp
  LINK quorate_test_end_to_end quorate::client_audit quorate::client_rpc quorate::node_ledger quorate::node_store
  LABELS end_to_end)
add_dependencies(end_to_end_hostile_test quorate quorate-node quorate_failing_syncs)

# Preloaded into a program that may not be built as this one is, by tools that are not.
add_library(quorate_failing_syncs MODULE failing_syncs.cpp)
target_compile_options(quorate_failing_syncs PRIVATE -fno-sanitize=all)
target_link_options(quorate_failing_syncs PRIVATE -fno-sanitize=all)
target_link_libraries(quorate_failing_syncs PRIVATE quorate_warnings ${CMAKE_DL_LIBS})

# What recordings of an incident say afterwards.
quorate_test(end_to_end_recording_test
  SOURCES recording_test.cpp
  LINK quorate_test_end_to_end quorate::node_core quorate::proto_encoding quorate::sim_cli
  LABELS end_to_end heavy_in_ci)
add_dependencies(end_to_end_recording_test quorate quorate-node)

# With a real identity provider, a browser and stock proxies.
quorate_test(end_to_end_logins_test
  SOURCES provider.cpp attest_token_test.cpp guest_login_test.cpp login_test.cpp oidc_test.cpp provider_test.cpp
          gateway.cpp gateway_test.cpp
  LINK quorate_test_end_to_end quorate::proto_attestation quorate::proto_io quorate::proto_ssh quorate_test_gateway_fixture
  LABELS end_to_end heavy)
add_dependencies(end_to_end_logins_test quorate quorate-node quorate-gateway)
