quorate_test(proto_signing_test
  SOURCES brief_test.cpp session_test.cpp
  LINK quorate::proto_signing quorate::proto_ceremony quorate::proto_record quorate::crypto_frost)
