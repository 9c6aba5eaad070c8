# The passes of clients that a node does not know, and how much their holders may use.
quorate_module(node/guests
  SOURCES passes.cpp
  PUBLIC quorate::crypto_base quorate::crypto_ed25519 quorate::node_attempts)
