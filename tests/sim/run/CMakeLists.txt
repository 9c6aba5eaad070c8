quorate_test(sim_run_test
  SOURCES sweep_test.cpp
  LINK quorate::sim_run)
quorate_test(sim_shrink_test
  SOURCES epochs_test.cpp rsa_test.cpp shrink_test.cpp
  LINK quorate_sim_group quorate_sim_memory quorate_sim_primes quorate::sim_run
  LABELS sim)
# That a swarm says aloud what it found: exit code 1, and a file that fails again.
if(QUORATE_PLANT)
  add_test(NAME sim_canary COMMAND sh -c
    "'$<TARGET_FILE:quorate-sim>' swarm --seeds 1 --no-epochs --requests 0 --jobs 1 --plant canary --save .
     test $? = 1 && '$<TARGET_FILE:quorate-sim>' replay seed-1.toml --expect-failure")
  set_tests_properties(sim_canary PROPERTIES TIMEOUT 120 LABELS sim)
endif()
