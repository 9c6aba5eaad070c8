# What a node does for an ACME order beside judging its statement: the looks under way, and whether evidence 5 holds.
quorate_module(node/acme
  SOURCES control.cpp looks.cpp
  PUBLIC quorate::crypto_base quorate::crypto_ed25519 quorate::proto_acme quorate::proto_ceremony
         quorate::proto_layout quorate::proto_probe quorate::node_attempts quorate::node_refusal
         quorate::node_validation)
