quorate_test(node_ledger_test
  SOURCES aging_test.cpp cosigner_test.cpp erasure_test.cpp history_test.cpp ledger_test.cpp proofs_test.cpp
          tampering_test.cpp
  LINK quorate::node_ledger quorate::node_upkeep quorate::proto_statement SQLite::SQLite3)
