# Several processes as one node on a shared database: the move to that database, their locked transactions, and the proofs
# by which none serves from one that has lost a commit.
quorate_module(node/replication
  SOURCES administer.cpp move_database.cpp proof.cpp replica.cpp rows.cpp locked_transactions.cpp
  PUBLIC quorate::crypto_base quorate::crypto_ed25519 quorate::node_ledger quorate::node_store quorate::platform_sql
         quorate::proto_encoding quorate::proto_wire
  PRIVATE quorate::platform_text)
