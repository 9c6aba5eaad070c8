# One node without its program, in its caller's thread: put together over a disk, a token and entropy that the
# caller made, for simulators and tests.
quorate_module(sim/node
  SOURCES at_once.cpp events.cpp files.cpp process.cpp
  PUBLIC quorate::crypto_base quorate::crypto_ed25519 quorate::crypto_frost quorate::node_core
         quorate::node_config quorate::node_custody quorate::node_store quorate::proto_ceremony
         quorate::client_coordinator quorate::client_ceremony_leader
  PRIVATE quorate::client_driver quorate::node_codec quorate::node_policy quorate::proto_wire)
