# The main() of every test program: libsodium is ready before the first test. It also knows where the tree is: one
# small file is compiled again in another clone, and not every test.
add_library(quorate_test_main STATIC main.cpp places.cpp run_tests.cpp)
target_include_directories(quorate_test_main PRIVATE ${PROJECT_SOURCE_DIR})
set_source_files_properties(places.cpp PROPERTIES COMPILE_DEFINITIONS
  "QUORATE_TREE=\"${PROJECT_SOURCE_DIR}\";QUORATE_PROGRAMS=\"${PROJECT_BINARY_DIR}/bin\"")
target_link_libraries(quorate_test_main PRIVATE sodium GTest::gtest quorate_warnings)
target_compile_options(quorate_test_main PRIVATE ${QUORATE_TEST_OPTIONS})

# The heavy headers that every test includes, compiled once.
quorate_precompiled(quorate_test_headers
  HEADERS <gmock/gmock.h> <gtest/gtest.h> <nlohmann/json.hpp> <rapidcheck.h> <rapidcheck/gtest.h>
  LINK GTest::gmock GTest::gtest rapidcheck_gtest OPTIONS ${QUORATE_TEST_OPTIONS})

# A provider's private keys, for tests of tokens.
# This and the next are optimised as modules are, because the benchmarks link them.
add_library(quorate_test_provider_key STATIC EXCLUDE_FROM_ALL provider_key.cpp)
target_include_directories(quorate_test_provider_key PUBLIC ${PROJECT_SOURCE_DIR})
target_link_libraries(quorate_test_provider_key
  PUBLIC OpenSSL::Crypto nlohmann_json::nlohmann_json
  PRIVATE quorate::crypto_base sodium quorate_warnings)
quorate_use_precompiled(quorate_test_provider_key)

# A gateway's door with the keys of all roots: for tests, the fuzz target and the benchmark.
add_library(quorate_test_gateway_fixture STATIC EXCLUDE_FROM_ALL)
quorate_sources(quorate_test_gateway_fixture gateway_fixture.cpp)
target_include_directories(quorate_test_gateway_fixture PUBLIC ${PROJECT_SOURCE_DIR})
target_link_libraries(quorate_test_gateway_fixture
  PUBLIC quorate::proto_attestation quorate::proto_ledger quorate_test_provider_key sodium
  PRIVATE quorate::proto_ssh quorate_warnings)
quorate_use_precompiled(quorate_test_gateway_fixture)

# The same door for the simulator's slow gateway. That one file stands alone, so these tests need no simulator.
add_library(quorate_test_slow_gateway STATIC EXCLUDE_FROM_ALL slow_gateway_fixture.cpp ../../sim/scenarios/gateway/slow_gateway.cpp)
target_link_libraries(quorate_test_slow_gateway PUBLIC quorate_test_gateway_fixture PRIVATE quorate_warnings)
quorate_use_precompiled(quorate_test_slow_gateway)

# A PostgreSQL server of a test's own. Whoever links it has the label `heavy`.
quorate_test_library(quorate_test_postgres SOURCES postgres_server.cpp LINK quorate::crypto_base PkgConfig::libpq)
