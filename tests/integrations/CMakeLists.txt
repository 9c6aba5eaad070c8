# The guides to step-ca, Vault, cosign and Kubernetes as they are typed, with those programs as verifiers.
find_package(Python3 REQUIRED COMPONENTS Interpreter)
set(tests ${PROJECT_SOURCE_DIR}/tests)
foreach(name images issuing_cas logins older_release)
  set(weight heavy)
  if(name STREQUAL older_release)
    set(weight heavy_in_ci)
  endif()
  add_test(NAME integrations_${name}_test COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/${name}_test.py -v)
  set_tests_properties(integrations_${name}_test PROPERTIES TIMEOUT 1800 COST 60 SKIP_RETURN_CODE 77 LABELS "end_to_end;${weight}"
    ENVIRONMENT "PYTHONPATH=${tests}/lifecycle:${tests}/acme:${tests}/deploy:${tests}/bench;QUORATE_PROGRAMS=${PROJECT_BINARY_DIR}/bin")
endforeach()
