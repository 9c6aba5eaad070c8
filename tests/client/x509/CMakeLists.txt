quorate_test(client_x509_test
  SOURCES existing_ca_test.cpp typed_test.cpp
  LINK quorate::client_x509)
