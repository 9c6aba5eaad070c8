# What a node writes down and signs: verdicts, ledger records, the tree over them, checkpoints, receipts.
quorate_module(proto/ledger
  SOURCES checkpoint.cpp merkle_tree.cpp packed.cpp receipt.cpp record.cpp salted_hash.cpp
  PUBLIC quorate::crypto_base quorate::crypto_ed25519 quorate::proto_encoding
  PRIVATE quorate::platform_text quorate::proto_ssh sodium)
