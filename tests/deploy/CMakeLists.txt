# deploy/ and docs/start/deploy.md, held to what they say by systemd, Debian and the programs that there are examples for. What needs root or a
# network says so, and is skipped where there is none.
find_package(Python3 REQUIRED COMPONENTS Interpreter)
foreach(test alert_names alerts client_alone examples image maintainer_scripts socket sshd units walkthrough)
  add_test(NAME deploy_${test}_test
    COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/${test}_test.py ${PROJECT_BINARY_DIR}/bin)
  set_tests_properties(deploy_${test}_test PROPERTIES SKIP_RETURN_CODE 77 TIMEOUT 300 LABELS "end_to_end;heavy")
endforeach()
set_tests_properties(deploy_alert_names_test deploy_client_alone_test deploy_sshd_test PROPERTIES LABELS end_to_end)
set_tests_properties(deploy_walkthrough_test PROPERTIES TIMEOUT 1200)  # it deals an RSA key of 3072 bits
add_test(NAME deploy_notify_test COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/notify_test.py)
set_tests_properties(deploy_notify_test PROPERTIES TIMEOUT 120 LABELS end_to_end)
add_test(NAME deploy_install_test
  COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/install_test.py ${PROJECT_BINARY_DIR})
set_tests_properties(deploy_install_test PROPERTIES TIMEOUT 600 LABELS "end_to_end;heavy")
