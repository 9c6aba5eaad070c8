# A root's lifecycle with real processes and SoftHSM tokens. `script/bench lifecycle` has the long forms.
find_package(Python3 REQUIRED COMPONENTS Interpreter)
quorate_program(quorate-load SOURCES load.cpp
  LINK quorate::client_rpc quorate::platform_text quorate::proto_statement quorate::proto_ssh sodium)
target_include_directories(quorate-load PRIVATE ${PROJECT_SOURCE_DIR})
quorate_program(quorate-stolen-share SOURCES stolen_share.cpp
  LINK quorate::node_server quorate::node_custody_pkcs11 sodium)

# Preloaded into programs that may not be built as this one is.
foreach(shim bad_disk crash_points moved_clock)
  add_library(quorate_${shim} MODULE ${shim}.cpp)
  target_compile_options(quorate_${shim} PRIVATE -fno-sanitize=all -U_FORTIFY_SOURCE)
  target_link_options(quorate_${shim} PRIVATE -fno-sanitize=all)
  target_link_libraries(quorate_${shim} PRIVATE quorate_warnings ${CMAKE_DL_LIBS})
endforeach()
add_dependencies(test_programs quorate-load quorate-stolen-share quorate_bad_disk quorate_crash_points quorate_moved_clock)

function(quorate_lifecycle_test name)
  add_test(NAME lifecycle_${name}_test
    COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/${name}_test.py ${PROJECT_BINARY_DIR}/bin ${ARGN})
  set_tests_properties(lifecycle_${name}_test PROPERTIES TIMEOUT 900 COST 90 LABELS end_to_end)
endfunction()
quorate_lifecycle_test(commands)
quorate_lifecycle_test(crl)
quorate_lifecycle_test(crl_files)
quorate_lifecycle_test(exit_codes)
quorate_lifecycle_test(file_limits)
set_property(TEST lifecycle_file_limits_test APPEND PROPERTY LABELS heavy_in_ci)  # quorate-sim
quorate_lifecycle_test(foreground)
quorate_lifecycle_test(early_start)
set_tests_properties(lifecycle_early_start_test PROPERTIES SKIP_RETURN_CODE 77)
quorate_lifecycle_test(refreshes --count 10)
quorate_lifecycle_test(crashes --rate 10 --at-once 8 --together 7 13)
quorate_lifecycle_test(dealing)
quorate_lifecycle_test(dealing_crashes 8)
if(QUORATE_PLANT)
  quorate_lifecycle_test(rsa_liars)
endif()
quorate_lifecycle_test(revocation)
quorate_lifecycle_test(revocation_crashes --samples 3)
quorate_lifecycle_test(mass_revocation 21000)  # two batches
quorate_lifecycle_test(intermediate_ca)  # easy-rsa, nginx
quorate_lifecycle_test(health)  # promtool
set_tests_properties(lifecycle_mass_revocation_test lifecycle_intermediate_ca_test lifecycle_health_test
  PROPERTIES SKIP_RETURN_CODE 77 LABELS "end_to_end;heavy")

# Earlier releases beside this one. Without their programs, in $QUORATE_SHARED/compat, these are skipped.
function(quorate_earlier_release_test test commit)
  string(JOIN _ name lifecycle ${test} ${commit} ${ARGN} test)
  add_test(NAME ${name}
    COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/${test}_test.py ${PROJECT_BINARY_DIR}/bin ${commit} ${ARGN})
  quorate_release_labels(labels ${commit})
  set_tests_properties(${name} PROPERTIES SKIP_RETURN_CODE 77 TIMEOUT 900 COST 30 LABELS "${labels}")
endfunction()
foreach(commit ${QUORATE_RELEASES})
  foreach(test upgrade upgrade_database upgrade_x509)
    quorate_earlier_release_test(${test} ${commit} file)
    quorate_earlier_release_test(${test} ${commit} pkcs11)
  endforeach()
endforeach()
quorate_releases_since(releases 607dda6)
foreach(commit ${releases})
  foreach(test upgrade_revocation upgrade_openpgp upgrade_releases archive intermediate_ca)
    quorate_earlier_release_test(${test} ${commit})
  endforeach()
endforeach()
quorate_earlier_release_test(adoption 611317e7)
