find_package(Python3 REQUIRED COMPONENTS Interpreter)
add_test(NAME node_commands_test
  COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/commands_test.py ${PROJECT_BINARY_DIR}/bin)
set_tests_properties(node_commands_test PROPERTIES TIMEOUT 600 LABELS end_to_end
  ENVIRONMENT PYTHONPATH=${PROJECT_SOURCE_DIR}/tests/lifecycle)
add_custom_target(node_commands_programs ALL)
add_dependencies(node_commands_programs quorate quorate-node quorate_moved_clock)
