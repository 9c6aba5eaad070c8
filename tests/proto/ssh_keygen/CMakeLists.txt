quorate_test(proto_ssh_keygen_test
  SOURCES ssh_keygen_test.cpp
  LINK quorate::proto_ssh_keygen)
