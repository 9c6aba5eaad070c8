# The simulator is tested by the bugs that it must find, and a release has none.
if(NOT QUORATE_PLANT)
  # In this seed a node is paused while one of its background jobs ends.
  add_test(NAME sim_paused_job_test COMMAND ${PROJECT_BINARY_DIR}/bin/quorate-sim run --operators --requests 12 --seed 6415038)
  # In this one the members of a new revocation root don't trust the former one.
  add_test(NAME sim_successor_test COMMAND ${PROJECT_BINARY_DIR}/bin/quorate-sim run --operators --requests 12 --seed 6417393)
  set_tests_properties(sim_paused_job_test sim_successor_test PROPERTIES TIMEOUT 300 LABELS heavy)
  return()
endif()

# Every module below that has tests brings its own CMakeLists.txt.
file(GLOB modules CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} */CMakeLists.txt */*/CMakeLists.txt)
foreach(module ${modules})
  cmake_path(GET module PARENT_PATH module)
  add_subdirectory(${module})
endforeach()
