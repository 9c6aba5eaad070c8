# One libFuzzer program with a target for each decoder that reads untrusted input;
# `script/fuzz` runs them. It needs clang: the preset `dev` builds it out of what the tests use, and `fuzz` optimised.
# One program and not twenty: linking each with all that the sanitizers add takes longer than compiling them.
if(NOT QUORATE_FUZZ)
  return()
endif()

# NAME is the function quorate::fuzz::NAME in NAME_fuzz.cpp.
set(targets
  access acme_evidence answer armour ask attestation batch blame bundle caa card ceremony change checkpoint csr curve handover json jws krl
  node_config node_export node_folder oidc_keys oidc_provider
  oidc_token policy probes record recording release_file replicas request revocation roster rule settings ssh_certificate ssh_key sshsig spki
  acme_config acme_request acme_waiting
  ssh_agent statement x509_chain x509_file x509_terms)

set(DECLARATIONS "")
set(ENTRIES "")
set(sources main.cpp)
foreach(target ${targets})
  string(APPEND DECLARATIONS "void ${target}(ByteView input);\n")
  string(APPEND ENTRIES "    {\"${target}\", ${target}},\n")
  list(APPEND sources ${target}_fuzz.cpp)
endforeach()
configure_file(targets.h.in ${CMAKE_CURRENT_BINARY_DIR}/targets.h @ONLY)

add_executable(quorate-fuzz)
quorate_sources(quorate-fuzz ${sources})
target_include_directories(quorate-fuzz PRIVATE ${PROJECT_SOURCE_DIR} ${CMAKE_CURRENT_BINARY_DIR})
target_link_libraries(quorate-fuzz PRIVATE
  quorate::crypto_vartime quorate::proto_wire quorate::proto_statement quorate::proto_ledger
  quorate::proto_acme quorate::proto_ceremony quorate::platform_text quorate::node_config quorate::node_acme quorate::proto_oidc
  quorate::node_setup quorate::node_policy quorate_test_slow_gateway quorate::node_core quorate::client_acme quorate::client_agent quorate::client_changes quorate::client_home quorate::client_signing quorate::client_revocation quorate::client_keys quorate_warnings sodium
  simdjson::simdjson)
quorate_use_precompiled(quorate-fuzz)
target_link_options(quorate-fuzz PRIVATE -fsanitize=fuzzer)
set_target_properties(quorate-fuzz PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/bin)
quorate_only_with_heavy_tests(quorate-fuzz)
