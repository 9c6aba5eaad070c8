quorate_test(client_trust_test
  SOURCES acme_test.cpp certificates_test.cpp known_people_test.cpp ledger_search_test.cpp next_bundle_test.cpp
    revocable_test.cpp shown_serial_test.cpp
  LINK quorate::client_trust quorate::proto_acme quorate::proto_request quorate::proto_ssh)
