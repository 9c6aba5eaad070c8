quorate_test(sim_oracle_secrecy_test PLANTED
  SOURCES
    collusion_test.cpp
    span_test.cpp
  LINK quorate_sim_group quorate::sim_oracle)
