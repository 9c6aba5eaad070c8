# A node of several replicas, with real processes, PostgreSQL and HAProxy. Each test starts servers of its own on loopback.
find_package(Python3 REQUIRED COMPONENTS Interpreter)
function(quorate_replicas_test name program)
  add_test(NAME replicas_${name}_test
    COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/${program}_test.py ${PROJECT_BINARY_DIR}/bin ${ARGN})
  set_tests_properties(replicas_${name}_test PROPERTIES TIMEOUT 1200 LABELS "end_to_end;heavy"
    ENVIRONMENT PYTHONPATH=${PROJECT_SOURCE_DIR}/tests/lifecycle:${PROJECT_SOURCE_DIR}/tests/bench)
endfunction()
foreach(test outages lost_commits bad_days killed_move)
  quorate_replicas_test(${test} ${test})
endforeach()
foreach(stored ${QUORATE_STORED_QUORUMS})
  string(REPLACE "-" "_" name move_${stored})
  quorate_replicas_test(${name} move ${stored})
endforeach()
