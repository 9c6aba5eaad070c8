# In the transparent group: what these attacks break, they break there as well.
quorate_test(sim_adversary_test PLANTED
  SOURCES quorum.cpp strategies_test.cpp attacks_test.cpp
  LINK quorate_sim_group quorate::sim_adversary quorate::sim_actors quorate::sim_oracle)
