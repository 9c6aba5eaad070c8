# Moves a stopped node's data from its file to a database server, so that the node can never run on both.
quorate_module(node/move
  SOURCES copy.cpp move.cpp old_file.cpp
  PUBLIC quorate::crypto_base quorate::crypto_ed25519 quorate::node_ledger quorate::node_replicas quorate::node_store quorate::platform_sql
  PRIVATE quorate::node_migration quorate::platform_sqlite quorate::platform_text quorate::proto_health)
