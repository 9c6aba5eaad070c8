quorate_test(sim_acme_test PLANTED
  SOURCES acme/acme_test.cpp
  LINK quorate_sim_group quorate_sim_memory quorate_sim_primes quorate::sim_cli
  LABELS sim)

# In the transparent group: what these attacks break, they break there as well.
quorate_test(sim_adversary_test PLANTED
  SOURCES adversary/quorum.cpp adversary/strategies_test.cpp adversary/attacks_test.cpp
  LINK quorate_sim_group quorate::sim_scenarios quorate::sim_world)

quorate_test(sim_gateway_test PLANTED
  SOURCES gateway/gateway_test.cpp
  LINK quorate_sim_group quorate::sim_scenarios)

quorate_test(sim_oracle_secrecy_test PLANTED
  SOURCES
    oracle/collusion_test.cpp
    oracle/span_test.cpp
  LINK quorate_sim_group quorate::sim_scenarios)

quorate_test(sim_people_test PLANTED
  SOURCES people/oracle_test.cpp people/people_test.cpp
  LINK quorate_sim_group quorate_sim_memory quorate_sim_primes quorate::sim_scenarios quorate::sim_cli
  LABELS sim)

quorate_test(sim_replicas_test PLANTED
  SOURCES replicas/connection_test.cpp replicas/oracle_test.cpp replicas/replicas_test.cpp
  LINK quorate_sim_group quorate_sim_memory quorate_sim_primes quorate::sim_scenarios quorate::sim_cli
  LABELS sim)

quorate_test(sim_revocation_test PLANTED
  SOURCES revocation/revocation_test.cpp
  LINK quorate_sim_group quorate_sim_memory quorate_sim_primes quorate::sim_cli
  LABELS sim)

quorate_test(sim_years_test PLANTED
  SOURCES years/years_test.cpp
  LINK quorate_sim_group quorate_sim_memory quorate_sim_primes quorate::sim_cli
  LABELS sim)
