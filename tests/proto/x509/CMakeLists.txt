quorate_test(proto_x509_test
  SOURCES forms_test.cpp
  LINK quorate::proto_x509 OpenSSL::Crypto)
