quorate_test(sim_people_test PLANTED
  SOURCES oracle_test.cpp people_test.cpp
  LINK quorate_sim_group quorate_sim_memory quorate_sim_primes quorate::sim_people quorate::sim_run
  LABELS sim)
