# Takes a node's database to the newest layout, and back to the one that older releases read.
quorate_module(node/migration
  SOURCES downgrade.cpp upgrade.cpp
  PUBLIC quorate::crypto_base quorate::crypto_ed25519 quorate::node_ledger quorate::node_store
  PRIVATE quorate::node_verdicts quorate::proto_record)
