quorate_test(sim_gateway_test PLANTED
  SOURCES gateway_test.cpp
  LINK quorate_sim_group quorate::sim_gateway)
