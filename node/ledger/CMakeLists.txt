# What the node did, in a tree that only grows: records, verdicts, checkpoints and proofs; and how old records are
# erased, archived and migrated.
quorate_module(node/ledger
  SOURCES aging.cpp archiving.cpp check.cpp cosigner.cpp erasure.cpp history.cpp ledger.cpp origins.cpp proofs.cpp
          reading_again.cpp row_eraser.cpp veils.cpp
          archive.cpp claims.cpp reading.cpp segment_file.cpp writers.cpp
          journal.cpp
          stored_verdict.cpp stored_verdicts.cpp
          upkeep.cpp
          downgrade.cpp upgrade.cpp
  PUBLIC quorate::crypto_base quorate::crypto_ed25519 quorate::node_store quorate::platform_sql quorate::proto_encoding
         quorate::proto_ledger quorate::proto_statement quorate::proto_wire
  PRIVATE sodium)
