quorate_test(proto_ledger_test
  SOURCES checkpoint_test.cpp cosignature_test.cpp ledger_vectors_test.cpp merkle_tree_test.cpp
          packed_test.cpp record_test.cpp signed_verdict_test.cpp
  LINK quorate::proto_ledger)
