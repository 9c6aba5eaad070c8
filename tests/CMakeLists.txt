# Tests see the whole tree, and mirror it: tests/crypto/frost/ tests crypto/frost/.
#
# The labels say where script/test runs a test:
#   (none)      against the release build, and under ASan and UBSan
#   end_to_end  against the release build; under the sanitizers only in `script/test --long`
#   whole_run   beside end_to_end: under the sanitizers too. Each program has one such test.
#   heavy       needs a big program as its judge: a browser, a proxy, an identity provider. Only --all installs those.
#   tsan        has threads, and runs under TSan too
# Each has a target that builds what its tests need. The timeouts are for what hangs: several times what a slow machine
# takes. Long tests have a COST, roughly their seconds, so that ctest starts them first in a new clone too.
add_custom_target(sanitized_tests DEPENDS programs)
add_custom_target(tsan_tests)
add_custom_target(heavy_tests)
function(quorate_only_with_heavy_tests)
  set_target_properties(${ARGN} PROPERTIES EXCLUDE_FROM_ALL ON)
  add_dependencies(heavy_tests ${ARGN})
endfunction()

# Users don't build the tests, so those stop at a warning in every preset. lld links them sooner.
target_compile_options(quorate_warnings INTERFACE $<$<BOOL:$<TARGET_PROPERTY:QUORATE_IS_TEST>>:-Werror>)
find_program(QUORATE_LLD ld.lld)

# quorate_test_library(TARGET SOURCES ... LINK ...): code that several test programs share.
function(quorate_test_library target)
  cmake_parse_arguments(TEST "" "" "SOURCES;LINK" ${ARGN})
  add_library(${target} STATIC EXCLUDE_FROM_ALL)
  quorate_test_code(${target} ${TEST_SOURCES})
  target_link_libraries(${target} PUBLIC ${TEST_LINK})
endfunction()

function(quorate_test_code target)
  quorate_sources(${target} ${ARGN})
  set_target_properties(${target} PROPERTIES QUORATE_IS_TEST ON)
  target_include_directories(${target} PUBLIC ${PROJECT_SOURCE_DIR})
  target_compile_options(${target} PRIVATE ${QUORATE_TEST_OPTIONS})
  target_precompile_headers(${target} REUSE_FROM quorate_test_headers)
  target_link_libraries(${target} PRIVATE quorate_warnings sodium nlohmann_json::nlohmann_json GTest::gmock GTest::gtest rapidcheck_gtest)
endfunction()

# quorate_test(crypto_frost_test SOURCES ... LINK ... [LABELS ...] [TOGETHER] [PLANTED]): one program per module. Paths are
# relative to the CMakeLists.txt that calls it. ctest runs each suite in a process of its own, and all of a program's
# TOGETHER where they share what is slow to make.
#
# A PLANTED program has the planted bugs in every build. Of any other, the files that ask for them (#if QUORATE_PLANT)
# are built once more with them, and their suites run again as planted/SUITE (cmake/Planted.cmake).
function(quorate_test name)
  cmake_parse_arguments(TEST "TOGETHER;PLANTED" "" "SOURCES;LINK;LABELS" ${ARGN})
  quorate_test_program(${name} "" ${TEST_SOURCES})
  if(TEST_PLANTED)
    quorate_plant(${name})
  elseif(QUORATE_PLANTS_APART)
    quorate_marked(marked ${TEST_SOURCES})
    if(marked)
      list(FILTER TEST_SOURCES EXCLUDE REGEX "_test\\.cpp$")
      quorate_test_program(${name}_planted planted/ ${TEST_SOURCES} ${marked})
      quorate_plant(${name}_planted)
    endif()
  endif()
endfunction()

# A part of quorate_test(), whose variables it reads.
function(quorate_test_program name prefix)
  add_executable(${name})
  quorate_test_code(${name} ${ARGN})
  target_link_libraries(${name} PRIVATE ${TEST_LINK} quorate_test_main)
  if(QUORATE_LLD)
    target_link_options(${name} PRIVATE -fuse-ld=lld)
  endif()
  if("tsan" IN_LIST TEST_LABELS)
    add_dependencies(tsan_tests ${name})
  endif()
  if("heavy" IN_LIST TEST_LABELS)
    quorate_only_with_heavy_tests(${name})
  elseif("whole_run" IN_LIST TEST_LABELS OR NOT "end_to_end" IN_LIST TEST_LABELS)
    add_dependencies(sanitized_tests ${name})
  endif()
  if(TEST_TOGETHER)
    add_test(NAME ${prefix}${name} COMMAND ${name})
    set_tests_properties(${prefix}${name} PROPERTIES TIMEOUT 1200 LABELS "${TEST_LABELS}")
    return()
  endif()
  if("end_to_end" IN_LIST TEST_LABELS)
    set(prefix ${prefix}end_to_end/)  # ctest would give these labels to a unit test's suite of the same name, too
  endif()
  set(suites ${CMAKE_CURRENT_BINARY_DIR}/${name}_suites.cmake)
  add_custom_command(TARGET ${name} POST_BUILD BYPRODUCTS ${suites} VERBATIM
    COMMAND ${CMAKE_COMMAND} -D PROGRAM=$<TARGET_FILE:${name}> -D OUT=${suites} -D PREFIX=${prefix}
            -D "PROPERTIES=TIMEOUT 1200 LABELS [=[${TEST_LABELS}]=]" -P ${PROJECT_SOURCE_DIR}/tests/suites.cmake)
  file(WRITE ${suites}.if_built "include([=[${suites}]=] OPTIONAL)\n")
  set_property(DIRECTORY APPEND PROPERTY TEST_INCLUDE_FILES ${suites}.if_built)
endfunction()

foreach(part support crypto platform proto node client cores sim hostile tool end_to_end lifecycle replicas guides reference acme walk releases tls devices compatibility deploy bench valgrind fuzz lint)
  if(EXISTS ${CMAKE_CURRENT_SOURCE_DIR}/${part}/CMakeLists.txt)
    add_subdirectory(${part})
  endif()
endforeach()
