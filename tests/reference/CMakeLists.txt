# The manual's reference and the help texts, compared with the real programs.
find_package(Python3 REQUIRED COMPONENTS Interpreter)
foreach(name help json settings)
  add_test(NAME reference_${name}_test
    COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/${name}_test.py ${PROJECT_BINARY_DIR}/bin)
  set_tests_properties(reference_${name}_test PROPERTIES TIMEOUT 600 LABELS end_to_end
    ENVIRONMENT PYTHONPATH=${PROJECT_SOURCE_DIR}/tests/lifecycle)
endforeach()
