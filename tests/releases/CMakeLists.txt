# The guides to releases as they are typed, with real nodes, and stock tools as verifiers.
find_package(Python3 REQUIRED COMPONENTS Interpreter)
add_test(NAME releases_test COMMAND ${Python3_EXECUTABLE} -B -m unittest discover -s ${CMAKE_CURRENT_SOURCE_DIR} -p *_test.py)
set_tests_properties(releases_test PROPERTIES TIMEOUT 1200 COST 180 LABELS "end_to_end;heavy"
  ENVIRONMENT "PYTHONPATH=${PROJECT_SOURCE_DIR}/tests/lifecycle;QUORATE_PROGRAMS=${PROJECT_BINARY_DIR}/bin")
