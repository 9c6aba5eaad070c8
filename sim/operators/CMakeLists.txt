# The people and timers who change roots during a run: they propose, lead, try again, and clean up.
quorate_module(sim/operators
  SOURCES leading.cpp operators.cpp settling.cpp
  PUBLIC quorate::crypto_base quorate::client_ceremony_leader quorate::proto_ceremony
         quorate::sim_actors quorate::sim_oracle quorate::sim_world)
