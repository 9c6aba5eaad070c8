quorate_test(crypto_ed25519_test
  SOURCES edge_cases_test.cpp point_test.cpp public_arithmetic_test.cpp scalar_test.cpp signing_key_test.cpp zf_samples_test.cpp
  LINK quorate::crypto_ed25519 quorate::crypto_vartime OpenSSL::Crypto
  LABELS as_shipped)
