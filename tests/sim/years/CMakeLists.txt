quorate_test(sim_years_test PLANTED
  SOURCES years_test.cpp
  LINK quorate_sim_group quorate_sim_memory quorate_sim_primes quorate::sim_run
  LABELS sim)
