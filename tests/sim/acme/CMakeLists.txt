quorate_test(sim_acme_test PLANTED
  SOURCES acme_test.cpp
  LINK quorate_sim_group quorate_sim_memory quorate_sim_primes quorate::sim_run
  LABELS sim)
