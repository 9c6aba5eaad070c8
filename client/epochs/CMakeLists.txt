# Follows a root from epoch to epoch, and takes nodes and signatures along. Pure: events in, actions out.
quorate_module(client/epochs
  SOURCES catch_up.cpp chain.cpp follower.cpp
  PUBLIC quorate::crypto_base quorate::crypto_ed25519 quorate::crypto_frost quorate::proto_layout
         quorate::proto_ceremony quorate::client_coordinator)
