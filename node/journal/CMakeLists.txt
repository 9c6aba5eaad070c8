# What the node says of itself: records of what it did, in the order in which it did them.
quorate_module(node/journal
  SOURCES journal.cpp
  PUBLIC quorate::crypto_base quorate::crypto_ed25519 quorate::crypto_frost quorate::proto_layout
         quorate::proto_record quorate::proto_statement quorate::node_ledger)
