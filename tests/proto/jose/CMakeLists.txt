quorate_test(proto_jose_test
  SOURCES jose_test.cpp
  LINK quorate::proto_jose quorate_test_provider_key)
