# What the node did, in a tree that only grows: records, verdicts, checkpoints and proofs; and how old records are
# erased, archived and migrated.
quorate_module(node/ledger
  SOURCES aging.cpp archive.cpp cosigner.cpp erasure.cpp history.cpp journal.cpp ledger.cpp maintenance.cpp merkle_proofs.cpp
          migration.cpp segment_file.cpp stored_verdicts.cpp
  PUBLIC quorate::crypto_base quorate::crypto_ed25519 quorate::node_store quorate::platform_sql quorate::proto_encoding
         quorate::proto_ledger quorate::proto_statement quorate::proto_wire
  PRIVATE sodium)
