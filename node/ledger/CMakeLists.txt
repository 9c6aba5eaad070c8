# What the node did, in a tree that only grows: leaves, checkpoints, receipts, proofs; the checkpoints
# of others that it cosigns; and the forgetting of what stands behind veils.
quorate_module(node/ledger
  SOURCES aging.cpp archiving.cpp check.cpp cosigner.cpp erasure.cpp history.cpp ledger.cpp origins.cpp proofs.cpp
          reading_again.cpp row_eraser.cpp veils.cpp
  PUBLIC quorate::crypto_base quorate::crypto_ed25519 quorate::platform_sql quorate::proto_record quorate::node_store
         quorate::node_archive
  PRIVATE quorate::proto_layout quorate::proto_statement)
