quorate_test(sim_cli_test SOURCES program_test.cpp LINK quorate::crypto_base LABELS sim end_to_end)
add_dependencies(sim_cli_test quorate-sim)

quorate_test(sim_replay_test
  SOURCES replay/replay_test.cpp run/sweep_test.cpp
  LINK quorate::client_signing quorate::node_core quorate::sim_cli quorate::client_rpc quorate::proto_wire quorate::sim_world)

quorate_test(sim_shrink_test
  SOURCES run/epochs_test.cpp run/rsa_test.cpp run/shrink_test.cpp
  LINK quorate_sim_group quorate_sim_memory quorate_sim_primes quorate::sim_cli
  LABELS sim)
# That a swarm says aloud what it found: exit code 1, and a file that fails again.
set(sim ${PROJECT_BINARY_DIR}/bin/quorate-sim)
add_test(NAME sim_canary COMMAND sh -c
  "'${sim}' swarm --seeds 1 --only --no-epochs --requests 0 --jobs 1 --plant canary --save .
   test $? = 1 && '${sim}' replay seed-1.toml --expect-failure")
set_tests_properties(sim_canary PROPERTIES TIMEOUT 120 LABELS sim)
