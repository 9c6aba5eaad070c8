# Tests see the whole tree, and mirror it: tests/crypto/frost/ tests crypto/frost/.
#
# A test's labels say which run of script/test has it. A plain run has all tests of the release that are not heavy.
#
#                                                                     the release   ASan and UBSan
#   (none)       a unit test                                          --long        --ci
#   as_shipped   its result depends on how the release is compiled    --ci          --ci
#   end_to_end   runs whole programs                                  --ci          --long
#   whole_run    beside end_to_end; each program has one              --ci          --ci
#   heavy        needs a large tool: a browser, a proxy, a provider   --long        --long
#   heavy_in_ci  beside end_to_end: the walk, the newest releases,    --ci          --long
#                and what needs the simulator to be compiled
#   tsan         has threads, so --long also runs it under TSan
#
# Tests that need a planted bug, and the simulator's own tests, exist only in builds with QUORATE_PLANT.
# The timeouts are for what hangs: several times what a slow machine takes. Long tests have a COST, roughly their seconds, so
# that ctest starts them first in a new clone too.

# The earlier releases, oldest first. tests/lifecycle/earlier_release.py says what each can do.
set(QUORATE_RELEASES ea80cfe 607dda6 76be2d4a 611317e7)

# quorate_releases_since(VARIABLE COMMIT): that release and all later ones.
function(quorate_releases_since variable commit)
  list(FIND QUORATE_RELEASES ${commit} first)
  list(SUBLIST QUORATE_RELEASES ${first} -1 releases)
  set(${variable} ${releases} PARENT_SCOPE)
endfunction()

# quorate_release_labels(VARIABLE COMMIT): the labels of a test against that release. CI has the two newest.
function(quorate_release_labels variable commit)
  list(GET QUORATE_RELEASES -2 -1 newest)
  if(commit IN_LIST newest)
    set(${variable} end_to_end heavy_in_ci PARENT_SCOPE)
  else()
    set(${variable} end_to_end heavy PARENT_SCOPE)
  endif()
endfunction()

# The stopped quorums in tests/compatibility. 0.1.0 is the commit ea80cfe.
list(TRANSFORM QUORATE_RELEASES REPLACE "(.+)" "\\1-file;\\1-pkcs11" OUTPUT_VARIABLE QUORATE_STORED_QUORUMS)
string(REPLACE ea80cfe 0.1.0 QUORATE_STORED_QUORUMS "${QUORATE_STORED_QUORUMS}")

# What the tests need. A plain run builds light_tests; --ci builds shipped_tests of the release and sanitized_tests of the preset dev.
add_custom_target(test_programs DEPENDS quorate quorate-node quorate-gateway quorate-acme quorate-prober)
add_custom_target(light_tests DEPENDS test_programs)
add_custom_target(shipped_tests DEPENDS test_programs programs)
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

# With the C++20 operators of nlohmann/json, `text == json` does not compile from g++ 13 and clang 16 on. Its older ones mean the same.
list(APPEND QUORATE_TEST_OPTIONS -DJSON_HAS_THREE_WAY_COMPARISON=0)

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

# quorate_test(crypto_frost_test SOURCES ... LINK ... [LABELS ...] [TOGETHER]): one program per module. Paths are
# relative to the CMakeLists.txt that calls it. ctest runs each suite in a process of its own, and all of a program's
# TOGETHER where they share what is slow to make.
function(quorate_test name)
  cmake_parse_arguments(TEST "TOGETHER" "" "SOURCES;LINK;LABELS" ${ARGN})
  add_executable(${name})
  quorate_test_code(${name} ${TEST_SOURCES})
  target_link_libraries(${name} PRIVATE ${TEST_LINK} quorate_test_main)
  if(QUORATE_LLD)
    target_link_options(${name} PRIVATE -fuse-ld=lld)
  endif()
  if("tsan" IN_LIST TEST_LABELS)
    add_dependencies(tsan_tests ${name})
  endif()
  if("heavy" IN_LIST TEST_LABELS)
    quorate_only_with_heavy_tests(${name})
  else()
    if(NOT "heavy_in_ci" IN_LIST TEST_LABELS)
      add_dependencies(light_tests ${name})
    endif()
    if(TEST_LABELS MATCHES "end_to_end|as_shipped")
      add_dependencies(shipped_tests ${name})
    endif()
    if("whole_run" IN_LIST TEST_LABELS OR NOT "end_to_end" IN_LIST TEST_LABELS)
      add_dependencies(sanitized_tests ${name})
    endif()
  endif()
  if(TEST_TOGETHER)
    add_test(NAME ${name} COMMAND ${name})
    set_tests_properties(${name} PROPERTIES TIMEOUT 1200 LABELS "${TEST_LABELS}")
    return()
  endif()
  set(prefix "")
  if("end_to_end" IN_LIST TEST_LABELS)
    set(prefix end_to_end/)  # ctest would give these labels to a unit test's suite of the same name, too
  endif()
  set(suites ${CMAKE_CURRENT_BINARY_DIR}/${name}_suites.cmake)
  add_custom_command(TARGET ${name} POST_BUILD BYPRODUCTS ${suites} VERBATIM
    COMMAND ${CMAKE_COMMAND} -D PROGRAM=$<TARGET_FILE:${name}> -D OUT=${suites} -D PREFIX=${prefix}
            -D "PROPERTIES=TIMEOUT 1200 LABELS [=[${TEST_LABELS}]=]" -P ${PROJECT_SOURCE_DIR}/tests/suites.cmake)
  file(WRITE ${suites}.if_built "include([=[${suites}]=] OPTIONAL)\n")
  set_property(DIRECTORY APPEND PROPERTY TEST_INCLUDE_FILES ${suites}.if_built)
endfunction()

foreach(part support tool crypto platform proto node client cores sim hostile end_to_end lifecycle replicas guides reference acme walk releases tls integrations devices compatibility deploy bench valgrind fuzz lint)
  if(EXISTS ${CMAKE_CURRENT_SOURCE_DIR}/${part}/CMakeLists.txt)
    add_subdirectory(${part})
  endif()
endforeach()
