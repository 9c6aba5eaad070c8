# The verdicts that a node remembers for requests that come again, and whether it wrote them itself.
quorate_module(node/verdicts
  SOURCES stored_verdict.cpp stored_verdicts.cpp
  PUBLIC quorate::crypto_base quorate::crypto_ed25519 quorate::proto_layout quorate::proto_record quorate::node_journal
         quorate::node_ledger quorate::node_store
  PRIVATE sodium)
