quorate_test(crypto_vartime_test
  SOURCES curve_test.cpp
  LINK quorate::crypto_vartime quorate::crypto_ed25519 OpenSSL::Crypto
  LABELS as_shipped)
