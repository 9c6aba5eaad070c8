# Nodes on tokens as other makers build them: by their rules over SoftHSM, and on two of which Debian has the software.
find_package(Python3 REQUIRED COMPONENTS Interpreter)
add_library(quorate_maker_module MODULE maker_module.cpp ../node/custody/pkcs11/maker_rules.cpp)
target_include_directories(quorate_maker_module PRIVATE ${PROJECT_SOURCE_DIR})
target_link_libraries(quorate_maker_module PRIVATE quorate_warnings sodium PkgConfig::p11kit ${CMAKE_DL_LIBS})
add_dependencies(test_programs quorate_maker_module)

function(quorate_device_test device script)
  add_test(NAME devices_${device}_test
    COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/${script} ${PROJECT_BINARY_DIR}/bin ${ARGN})
  set_tests_properties(devices_${device}_test PROPERTIES SKIP_RETURN_CODE 77 TIMEOUT 300 LABELS end_to_end)
endfunction()

quorate_device_test(opencryptoki opencryptoki_test.py)
quorate_device_test(tpm tpm_test.py)
set_property(TEST devices_opencryptoki_test devices_tpm_test APPEND PROPERTY LABELS heavy)
foreach(maker cloudhsm luna card google yubihsm)
  quorate_device_test(${maker} makers_test.py $<TARGET_FILE:quorate_maker_module> ${maker})
endforeach()
