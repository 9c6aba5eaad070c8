quorate_test(crypto_rsa_test
  SOURCES dealing_test.cpp hiding_test.cpp resharing_test.cpp together_test.cpp vectors_test.cpp
  LINK quorate::crypto_rsa
  LABELS as_shipped)
