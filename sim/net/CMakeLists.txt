# Simulated connections, and what befalls them.
quorate_module(sim/net
  SOURCES
    network.cpp
  PUBLIC quorate::crypto_base quorate::crypto_ed25519 quorate::sim_world)
