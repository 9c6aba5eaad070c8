# What the node did, in a tree that only grows: leaves, checkpoints, receipts, proofs; the checkpoints
# of others that it cosigns; and the forgetting of what stands behind veils.
quorate_module(node/ledger
  SOURCES check.cpp cosigner.cpp erasure.cpp ledger.cpp origins.cpp proofs.cpp
  PUBLIC quorate::crypto_base quorate::crypto_ed25519 quorate::proto_record quorate::node_store
  PRIVATE quorate::proto_layout)
