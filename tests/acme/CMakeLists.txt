# ACME with real processes. Each test has a network of its own with loopback alone, and is skipped where that can't be made.
find_package(Python3 REQUIRED COMPONENTS Interpreter)

function(quorate_acme_test name file labels)
  add_test(NAME acme_${name}_test
    COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/${file}_test.py ${PROJECT_BINARY_DIR}/bin ${ARGN})
  set_tests_properties(acme_${name}_test PROPERTIES TIMEOUT 900 COST 60 SKIP_RETURN_CODE 77 LABELS "${labels}"
    ENVIRONMENT PYTHONPATH=${PROJECT_SOURCE_DIR}/tests/lifecycle:${PROJECT_SOURCE_DIR}/tests/tls)
endfunction()

quorate_acme_test(orders orders "end_to_end;whole_run")
foreach(test stolen failures field)
  quorate_acme_test(${test} ${test} end_to_end)
endforeach()
foreach(test stock_clients dev hijack tutorial how_to)  # other people's clients, and promtool
  quorate_acme_test(${test} ${test} "end_to_end;heavy")
endforeach()
foreach(commit ${QUORATE_RELEASES})
  quorate_release_labels(labels ${commit})
  quorate_acme_test(upgrade_${commit} upgrade "${labels}" ${commit})
endforeach()
quorate_releases_since(releases 76be2d4a)
foreach(commit ${releases})
  quorate_release_labels(labels ${commit})
  quorate_acme_test(side_by_side_${commit} side_by_side "${labels}" ${commit})
  quorate_acme_test(stored_${commit} stored "${labels}" ${PROJECT_SOURCE_DIR}/tests/compatibility/${commit}-acme.tar.xz)
endforeach()

# ctest hides what a test that passes has left out. Debian has no Traefik, and no certbot 1.21.
add_test(NAME acme_stock_clients_test_has_traefik COMMAND sh -c "command -v traefik || exit 77")
add_test(NAME acme_stock_clients_test_has_old_certbot COMMAND sh -c "test -d ${PROJECT_SOURCE_DIR}/build/judges/certbot-1.21 || exit 77")
set_tests_properties(acme_stock_clients_test_has_traefik acme_stock_clients_test_has_old_certbot PROPERTIES SKIP_RETURN_CODE 77 LABELS heavy)
