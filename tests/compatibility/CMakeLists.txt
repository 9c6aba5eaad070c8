# Quorums that releases stored: each must open with all that it holds, and go on working.
find_package(Python3 REQUIRED COMPONENTS Interpreter)
foreach(stored ${QUORATE_STORED_QUORUMS})
  string(REPLACE "-" "_" name compatibility_${stored}_test)
  add_test(NAME ${name}
    COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/stored_quorum_test.py
      ${PROJECT_BINARY_DIR}/bin ${CMAKE_CURRENT_SOURCE_DIR}/${stored}.tar.xz)
  set_tests_properties(${name} PROPERTIES TIMEOUT 600 LABELS end_to_end
    ENVIRONMENT PYTHONPATH=${PROJECT_SOURCE_DIR}/tests/lifecycle)
endforeach()
