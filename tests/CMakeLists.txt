# Tests see the whole tree, and mirror it: tests/crypto/frost/ tests crypto/frost/.
#
# quorate_test(crypto_frost_test SOURCES ... LINK ... [LABELS ...] [TOGETHER]): one program per module. Paths
# are relative to the CMakeLists.txt that calls it. The label tsan is for what has threads: script/test runs it
# under that preset too, and builds nothing else there. ctest runs each suite in a process of its own, and all of
# a program's TOGETHER where they share what is slow to make. The timeouts are for what hangs: several times what a
# slow machine takes. Long tests have a COST, roughly their seconds, so that ctest starts them first in a new clone too.
#
# The label heavy is for a test that needs a big program as its judge: a browser, a proxy, an identity provider. Only
# `script/test --all` installs those, builds the target heavy_tests, and runs such tests.
add_custom_target(tsan_tests)
add_custom_target(heavy_tests)
function(quorate_only_with_heavy_tests)
  set_target_properties(${ARGN} PROPERTIES EXCLUDE_FROM_ALL ON)
  add_dependencies(heavy_tests ${ARGN})
endfunction()

# CMake would also name the text of the precompiled header, which clang does not need. ccache can't make that path
# relative, and would find no test that another clone has compiled.
if(CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
  set(CMAKE_CXX_COMPILE_OPTIONS_USE_PCH -Xclang -include-pch -Xclang <PCH_FILE>)
endif()

set(QUORATE_TEST_OPTIONS "" CACHE STRING "Further options that test programs, and not the modules, are compiled with")
function(quorate_test name)
  cmake_parse_arguments(TEST "TOGETHER" "" "SOURCES;LINK;LABELS" ${ARGN})
  add_executable(${name})
  quorate_sources(${name} ${TEST_SOURCES})
  target_include_directories(${name} PRIVATE ${PROJECT_SOURCE_DIR})
  target_compile_options(${name} PRIVATE ${QUORATE_TEST_OPTIONS})
  target_link_libraries(${name} PRIVATE
    ${TEST_LINK} quorate_warnings sodium nlohmann_json::nlohmann_json
    GTest::gmock GTest::gtest quorate_test_main rapidcheck_gtest)
  target_precompile_headers(${name} REUSE_FROM quorate_test_main_pch)
  if("tsan" IN_LIST TEST_LABELS)
    add_dependencies(tsan_tests ${name})
  endif()
  if("heavy" IN_LIST TEST_LABELS)
    quorate_only_with_heavy_tests(${name})
  endif()
  if(TEST_TOGETHER)
    add_test(NAME ${name} COMMAND ${name})
    set_tests_properties(${name} PROPERTIES TIMEOUT 1200 LABELS "${TEST_LABELS}")
    return()
  endif()
  set(suites ${CMAKE_CURRENT_BINARY_DIR}/${name}_suites.cmake)
  add_custom_command(TARGET ${name} POST_BUILD BYPRODUCTS ${suites} VERBATIM
    COMMAND ${CMAKE_COMMAND} -D PROGRAM=$<TARGET_FILE:${name}> -D OUT=${suites}
            -D "PROPERTIES=TIMEOUT 1200 LABELS [=[${TEST_LABELS}]=]" -P ${PROJECT_SOURCE_DIR}/tests/suites.cmake)
  file(WRITE ${suites}.if_built "include([=[${suites}]=] OPTIONAL)\n")
  set_property(DIRECTORY APPEND PROPERTY TEST_INCLUDE_FILES ${suites}.if_built)
endfunction()

foreach(part support crypto platform proto node client cores sim hostile tool end_to_end lifecycle replicas guides acme releases tls devices compatibility deploy bench valgrind fuzz lint)
  if(EXISTS ${CMAKE_CURRENT_SOURCE_DIR}/${part}/CMakeLists.txt)
    add_subdirectory(${part})
  endif()
endforeach()
