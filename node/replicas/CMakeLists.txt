# Several processes as one node on a shared database: their turns at its lock, and the proofs by which
# none serves from a database that has lost a commit.
quorate_module(node/replicas
  SOURCES administer.cpp admission.cpp commits.cpp proof.cpp proof_file.cpp replica.cpp rows.cpp states.cpp
          topics.cpp turns.cpp
  PUBLIC quorate::crypto_base quorate::node_ledger quorate::platform_sql quorate::proto_health
  PRIVATE quorate::platform_text quorate::proto_layout quorate::proto_record)
