find_package(Python3 REQUIRED COMPONENTS Interpreter)
add_test(NAME node_prober_test
  COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/prober_test.py ${PROJECT_BINARY_DIR}/bin)
set_tests_properties(node_prober_test PROPERTIES SKIP_RETURN_CODE 77 TIMEOUT 300 LABELS "end_to_end;heavy")
add_dependencies(heavy_tests quorate-prober)
