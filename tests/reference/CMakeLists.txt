# The manual's reference and the help texts, compared with the real programs.
find_package(Python3 REQUIRED COMPONENTS Interpreter)
foreach(name help json settings)
  add_test(NAME reference_${name}_test
    COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/${name}_test.py ${PROJECT_BINARY_DIR}/bin)
  set_tests_properties(reference_${name}_test PROPERTIES TIMEOUT 600 LABELS end_to_end
    ENVIRONMENT PYTHONPATH=${PROJECT_SOURCE_DIR}/tests/lifecycle)
endforeach()
add_test(NAME reference_is_fresh_test COMMAND ${PROJECT_SOURCE_DIR}/script/docs --check)
set_tests_properties(reference_is_fresh_test PROPERTIES TIMEOUT 600 LABELS end_to_end ENVIRONMENT QUORATE_PROGRAMS=${PROJECT_BINARY_DIR}/bin)
set_property(TEST reference_help_test reference_is_fresh_test APPEND PROPERTY LABELS heavy_in_ci)  # quorate-sim
add_test(NAME reference_site_test COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/site_test.py)
set_tests_properties(reference_site_test PROPERTIES TIMEOUT 900 LABELS heavy)  # MkDocs, Chromium
