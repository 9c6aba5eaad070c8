# The main() of every test program: libsodium is ready before the first test. It also knows where the tree is: one
# small file is compiled anew in another clone, and not every test.
add_library(quorate_test_main STATIC main.cpp places.cpp run_tests.cpp)
target_include_directories(quorate_test_main PRIVATE ${PROJECT_SOURCE_DIR})
set_source_files_properties(places.cpp PROPERTIES COMPILE_DEFINITIONS
  "QUORATE_TREE=\"${PROJECT_SOURCE_DIR}\";QUORATE_PROGRAMS=\"${PROJECT_BINARY_DIR}/bin\"")
target_link_libraries(quorate_test_main PRIVATE sodium GTest::gtest quorate_warnings)

# The heavy headers that every test includes, compiled once.
add_library(quorate_test_main_pch OBJECT precompiled.cpp)
target_link_libraries(quorate_test_main_pch PRIVATE
  quorate_warnings tl::expected nlohmann_json::nlohmann_json GTest::gmock GTest::gtest rapidcheck_gtest)
target_precompile_headers(quorate_test_main_pch PRIVATE
  <gmock/gmock.h> <gtest/gtest.h> <rapidcheck.h> <rapidcheck/gtest.h> <nlohmann/json.hpp> <map> <string> <vector>)
# As an executable is compiled, and not a library: else no test could reuse the header.
set_target_properties(quorate_test_main_pch PROPERTIES POSITION_INDEPENDENT_CODE OFF)
target_compile_options(quorate_test_main_pch PRIVATE -fPIE ${QUORATE_TEST_OPTIONS})

# It names the folder that it lies in, so the compiler cache would take it for another one in each clone. ccache
# looks at NAME.sum instead, which holds all that was precompiled; the header itself is made anew.
set_target_properties(quorate_test_main_pch PROPERTIES CXX_COMPILER_LAUNCHER "")
set(header ${CMAKE_CURRENT_BINARY_DIR}/CMakeFiles/quorate_test_main_pch.dir/cmake_pch.hxx)
set(sum ${header}.pch.sum)
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  set(sum ${header}.gch.sum)
endif()
add_custom_command(OUTPUT ${sum} VERBATIM DEPFILE ${header}.d
  COMMAND ${CMAKE_CXX_COMPILER} -std=c++20 -x c++ -w -E -P -MD -MF ${header}.d -MT ${sum} -o ${sum} ${header})
add_custom_target(quorate_test_main_sum DEPENDS ${sum})
add_dependencies(quorate_test_main_pch quorate_test_main_sum)

# A provider's private keys, for tests of tokens.
add_library(quorate_test_provider_key STATIC provider_key.cpp)
target_include_directories(quorate_test_provider_key PUBLIC ${PROJECT_SOURCE_DIR})
target_link_libraries(quorate_test_provider_key
  PUBLIC OpenSSL::Crypto nlohmann_json::nlohmann_json
  PRIVATE quorate::crypto_base sodium quorate_warnings)

# A gateway's door with the keys of all roots: for tests, the fuzz target and the benchmark.
add_library(quorate_test_gateway_fixture STATIC)
quorate_sources(quorate_test_gateway_fixture gateway_fixture.cpp slow_gateway_fixture.cpp)
target_include_directories(quorate_test_gateway_fixture PUBLIC ${PROJECT_SOURCE_DIR})
target_link_libraries(quorate_test_gateway_fixture
  PUBLIC quorate::proto_attestation quorate::proto_record quorate::sim_gateway quorate_test_provider_key sodium
  PRIVATE quorate::proto_ssh quorate_warnings)

# A PostgreSQL server of a test's own. Whoever links it has the label `heavy`.
add_library(quorate_test_postgres STATIC postgres_server.cpp)
target_include_directories(quorate_test_postgres PUBLIC ${PROJECT_SOURCE_DIR})
target_link_libraries(quorate_test_postgres PUBLIC quorate::crypto_base PRIVATE PkgConfig::libpq quorate_warnings)
