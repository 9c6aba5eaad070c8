quorate_test(crypto_dkg_test
  SOURCES dealer_test.cpp envelope_test.cpp low_order_test.cpp receiver_test.cpp vectors_test.cpp
  LINK quorate::crypto_dkg quorate::crypto_frost quorate::crypto_vartime OpenSSL::Crypto)
