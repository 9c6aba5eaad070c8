quorate_test(proto_acme_test
  SOURCES finalize_test.cpp order_test.cpp revocation_test.cpp
  LINK quorate::proto_acme quorate::proto_ledger quorate_test_provider_key)
