# Quorums that releases stored: each must open with all that it holds, and go on working. 0.1.0 is the commit ea80cfe.
find_package(Python3 REQUIRED COMPONENTS Interpreter)
foreach(stored 0.1.0-file 0.1.0-pkcs11 607dda6-file 607dda6-pkcs11 76be2d4a-file 76be2d4a-pkcs11)
  string(REPLACE "-" "_" name compatibility_${stored}_test)
  add_test(NAME ${name}
    COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/stored_quorum_test.py
      ${PROJECT_BINARY_DIR}/bin ${CMAKE_CURRENT_SOURCE_DIR}/${stored}.tar.xz)
  set_tests_properties(${name} PROPERTIES TIMEOUT 600 LABELS end_to_end
    ENVIRONMENT PYTHONPATH=${PROJECT_SOURCE_DIR}/tests/lifecycle)
endforeach()
