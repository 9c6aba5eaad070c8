# The features together, with real processes. script/sim-full walks with new seeds.
find_package(Python3 REQUIRED COMPONENTS Interpreter)
function(quorate_walk_test name labels file)
  add_test(NAME walk_${name}_test COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/${file} ${PROJECT_BINARY_DIR}/bin ${ARGN})
  set_tests_properties(walk_${name}_test PROPERTIES TIMEOUT 1800 COST 90 LABELS "${labels}" SKIP_REGULAR_EXPRESSION "OK \\(skipped")
endfunction()

foreach(cases OnePerson Lists Green Ledgers Dev Misleading)
  quorate_walk_test(${cases} end_to_end promises_test.py ${cases})
endforeach()
quorate_release_labels(labels 76be2d4a)
quorate_walk_test(76be2d4a "${labels}" promises_test.py EarlierRelease)
quorate_walk_test(logins end_to_end logins_test.py Providers Laptops)
quorate_walk_test(logins_OtherSystem "end_to_end;heavy" logins_test.py OtherSystem)
quorate_walk_test(logins_76be2d4a "${labels}" logins_test.py EarlierRelease)
quorate_walk_test(logins_Keycloak "end_to_end;heavy" logins_test.py Keycloak)
foreach(first 1 6 11)
  quorate_walk_test(from_seed_${first} "end_to_end;heavy_in_ci" walk_test.py --first ${first} --seeds 5 --shorten 5)  # PostgreSQL
endforeach()
