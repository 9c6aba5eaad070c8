quorate_test(sim_run_test PLANTED
  SOURCES sweep_test.cpp
  LINK quorate::sim_run)
quorate_test(sim_shrink_test PLANTED
  SOURCES epochs_test.cpp rsa_test.cpp shrink_test.cpp
  LINK quorate_sim_group quorate_sim_memory quorate_sim_primes quorate::sim_run
  LABELS sim)
# That a swarm says aloud what it found: exit code 1, and a file that fails again.
set(sim ${PROJECT_BINARY_DIR}/bin/planted/quorate-sim)
add_test(NAME sim_canary COMMAND sh -c
  "'${sim}' swarm --seeds 1 --no-epochs --requests 0 --jobs 1 --plant canary --save .
   test $? = 1 && '${sim}' replay seed-1.toml --expect-failure")
set_tests_properties(sim_canary PROPERTIES TIMEOUT 120 LABELS sim)
