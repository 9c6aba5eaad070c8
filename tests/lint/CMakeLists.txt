# The checks of script/lint are programs too: each must find what it is for, and nothing else. And
# pages are held to what they describe.
find_package(Python3 REQUIRED COMPONENTS Interpreter)

# What a build was made with is seen in its programs.
add_test(NAME planted_release_test
  COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/planted_release_test.py
          ${PROJECT_BINARY_DIR}/bin $<IF:$<BOOL:${QUORATE_PLANT}>,ON,OFF>)
quorate_program(overflow-usual SOURCES overflow.cpp)
quorate_program(overflow-cold COLD SOURCES overflow.cpp)
add_dependencies(shipped_tests overflow-usual overflow-cold)

# A second run of these under the sanitizers would show nothing new.
if(CMAKE_BUILD_TYPE STREQUAL "Release")
  foreach(test lint_names_test lint_modules_test lint_tables_test architecture_page_test marks_test pages_test
      parts_test protocol_page_test reuse_test)
    add_test(NAME ${test} COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/${test}.py)
  endforeach()
  foreach(test hardening_test selection_test)
    add_test(NAME ${test} COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/${test}.py ${PROJECT_BINARY_DIR})
  endforeach()
  set_property(TEST hardening_test PROPERTY LABELS heavy_in_ci)  # quorate-sim
endif()
get_directory_property(tests TESTS)
set_property(TEST ${tests} APPEND PROPERTY LABELS as_shipped)
