# The private CA as it is typed, with real nodes, and with what TLS clients and servers make of it.
find_package(Python3 REQUIRED COMPONENTS Interpreter)
add_test(NAME tls_test COMMAND ${Python3_EXECUTABLE} -B -m unittest discover -v -s ${CMAKE_CURRENT_SOURCE_DIR} -p *_test.py)
set_tests_properties(tls_test PROPERTIES TIMEOUT 1200 COST 180 LABELS "end_to_end;heavy"
  ENVIRONMENT "PYTHONPATH=${PROJECT_SOURCE_DIR}/tests/lifecycle;QUORATE_PROGRAMS=${PROJECT_BINARY_DIR}/bin")

# ctest hides what a test that passes has left out. These appear among the skipped until script/tls-judges has run.
foreach(judge rustls-judge zlint lint_pkix_cert)
  add_test(NAME tls_test_has_${judge} COMMAND test -x ${PROJECT_SOURCE_DIR}/build/judges/bin/${judge})
  set_tests_properties(tls_test_has_${judge} PROPERTIES SKIP_RETURN_CODE 1 LABELS heavy)
endforeach()
