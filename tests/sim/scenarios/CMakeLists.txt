quorate_test(sim_scenarios_test
  SOURCES people/oracle_test.cpp replicas/connection_test.cpp replicas/oracle_test.cpp workloads_test.cpp
  LINK quorate_sim_group quorate_sim_memory quorate_sim_primes quorate::sim_cli quorate::sim_scenarios
  LABELS sim)

# In the transparent group: what these attacks break, they break there as well.
quorate_test(sim_adversary_test
  SOURCES adversary/quorum.cpp adversary/strategies_test.cpp adversary/attacks_test.cpp gateway/gateway_test.cpp
          oracle/collusion_test.cpp oracle/span_test.cpp
  LINK quorate_sim_group quorate::sim_scenarios quorate::sim_world)
