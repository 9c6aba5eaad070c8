# docs/start/deploy.md and the how-to guides, typed by three operators with real processes. Each program takes the names of
# its steps after the folder of the programs, to play only those and what they need.
find_package(Python3 REQUIRED COMPONENTS Interpreter)
foreach(test chores crowd hostile local_files operators)
  add_test(NAME guides_${test}_test
    COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/${test}_test.py ${PROJECT_BINARY_DIR}/bin)
  set_tests_properties(guides_${test}_test PROPERTIES TIMEOUT 1800 COST 180 LABELS end_to_end)
endforeach()
add_test(NAME guides_messages_test COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/messages_test.py)
set_tests_properties(guides_messages_test PROPERTIES TIMEOUT 120)
add_test(NAME guides_replicas_test COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/replicas_test.py ${PROJECT_BINARY_DIR}/bin)
set_tests_properties(guides_replicas_test PROPERTIES TIMEOUT 1200 LABELS "end_to_end;heavy"  # PostgreSQL, HAProxy
  ENVIRONMENT PYTHONPATH=${PROJECT_SOURCE_DIR}/tests/replicas:${PROJECT_SOURCE_DIR}/tests/lifecycle)
add_test(NAME guides_gateway_test COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/gateway_test.py ${PROJECT_BINARY_DIR}/bin)
set_tests_properties(guides_gateway_test PROPERTIES TIMEOUT 600 LABELS end_to_end
  ENVIRONMENT PYTHONPATH=${PROJECT_SOURCE_DIR}/tests/lifecycle)
foreach(run "terminals nginx" "browsers nginx" "browsers caddy")
  separate_arguments(run)
  list(GET run 0 test)
  list(GET run 1 proxy)
  add_test(NAME guides_gateway_${test}_${proxy}_test
    COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/gateway_${test}_test.py ${PROJECT_BINARY_DIR}/bin ${proxy})
  set_tests_properties(guides_gateway_${test}_${proxy}_test PROPERTIES TIMEOUT 1800 SKIP_RETURN_CODE 77 LABELS "end_to_end;heavy"
    ENVIRONMENT PYTHONPATH=${PROJECT_SOURCE_DIR}/tests/acme:${PROJECT_SOURCE_DIR}/tests/walk:${PROJECT_SOURCE_DIR}/tests/lifecycle)
endforeach()
