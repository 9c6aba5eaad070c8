quorate_test(sim_replicas_test PLANTED
  SOURCES connection_test.cpp oracle_test.cpp replicas_test.cpp
  LINK quorate_sim_group quorate_sim_memory quorate_sim_primes quorate::sim_replicas quorate::sim_run
  LABELS sim)
