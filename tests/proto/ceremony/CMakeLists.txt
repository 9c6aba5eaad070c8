quorate_test(proto_ceremony_test
  SOURCES ceremony_blame_test.cpp create_vector_test.cpp epoch_record_test.cpp handover_test.cpp message_test.cpp
          proposal_test.cpp resharing_vector_test.cpp transcript_test.cpp blame_test.cpp brief_test.cpp session_test.cpp
  LINK quorate::proto_ceremony quorate::crypto_frost quorate::proto_ssh quorate::proto_ledger)
