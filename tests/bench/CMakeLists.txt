# What signing costs, in units of one ordinary signature, and what the ledger costs, in syncs of the
# disk: script/bench runs it. It is no test.
quorate_program(quorate-bench
  SOURCES attestation_bench.cpp dkg_bench.cpp ledger_bench.cpp main.cpp rsa_bench.cpp signing_bench.cpp yardstick.cpp
  LINK quorate::crypto_frost quorate::crypto_ed25519 quorate::crypto_rsa quorate::node_ledger quorate_test_slow_gateway
       quorate::platform_text quorate::proto_statement simdjson::simdjson sodium benchmark::benchmark)
target_include_directories(quorate-bench PRIVATE ${PROJECT_SOURCE_DIR})

# A gateway's files and sessions, for `script/bench gateway`.
quorate_program(quorate-gateway-site
  SOURCES gateway_site.cpp
  LINK quorate::client_gateway quorate::crypto_base quorate::proto_attestation quorate_test_gateway_fixture sodium)
target_include_directories(quorate-gateway-site PRIVATE ${PROJECT_SOURCE_DIR})
# bin/single-key/: node and load once more, with single_key.cpp in the place of FROST.
file(STRINGS single_key.cpp replaced REGEX "__wrap_")
string(REGEX MATCHALL "_ZN[A-Za-z0-9_]+" replaced "${replaced}")
list(TRANSFORM replaced PREPEND -Wl,--wrap=)
foreach(program quorate-node quorate-load)
  add_executable(${program}-single-key EXCLUDE_FROM_ALL single_key.cpp $<TARGET_OBJECTS:${program}>)
  get_target_property(modules ${program} LINK_LIBRARIES)
  target_link_libraries(${program}-single-key PRIVATE ${modules} quorate::node_store)
  target_link_options(${program}-single-key PRIVATE ${replaced})
  set_target_properties(${program}-single-key PROPERTIES OUTPUT_NAME ${program} RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/bin/single-key)
endforeach()

# Fills nodes with verdicts, for script/bench and script/valgrind.
quorate_program(quorate-grow SOURCES grow.cpp
  LINK quorate::node_server quorate::node_custody_pkcs11 quorate::node_ledger quorate::node_revocation sodium)
target_include_directories(quorate-grow PRIVATE ${PROJECT_SOURCE_DIR})
find_package(Python3 REQUIRED COMPONENTS Interpreter)
add_test(NAME bench_grown_test COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/grown_test.py ${PROJECT_BINARY_DIR}/bin)
set_tests_properties(bench_grown_test PROPERTIES TIMEOUT 900 LABELS "end_to_end;heavy"
  ENVIRONMENT PYTHONPATH=${PROJECT_SOURCE_DIR}/tests/lifecycle)

# Built by `script/test --long`, so that they keep compiling.
quorate_only_with_heavy_tests(quorate-bench quorate-gateway-site quorate-grow)
