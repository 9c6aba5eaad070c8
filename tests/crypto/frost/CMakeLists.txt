quorate_test(crypto_frost_test
  SOURCES aggregator_test.cpp package_test.cpp signer_test.cpp vectors_test.cpp dealer_test.cpp envelope_test.cpp
          low_order_test.cpp receiver_test.cpp dkg_vectors_test.cpp
  LINK quorate::crypto_frost quorate::crypto_vartime OpenSSL::Crypto
  LABELS as_shipped)
