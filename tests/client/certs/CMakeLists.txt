quorate_test(client_certs_test
  SOURCES inventory_test.cpp
  LINK quorate::client_certs quorate::proto_request quorate::proto_ssh)
