quorate_test(sim_availability_test
  SOURCES availability_test.cpp scenario_test.cpp shares_test.cpp
  LINK quorate_sim_group quorate::sim_availability quorate::crypto_ed25519)
