# A node's own rules validate each list that the client writes.
quorate_test(client_revocation_test
  SOURCES ${PROJECT_SOURCE_DIR}/tests/node/revocation/fixture.cpp next_list_test.cpp revoking_test.cpp inventory_test.cpp
          acme_test.cpp certificates_test.cpp known_people_test.cpp ledger_search_test.cpp next_bundle_test.cpp
          lying_ledger_test.cpp revocable_test.cpp search_terms_test.cpp shown_serial_test.cpp
  LINK quorate::client_ceremony quorate::client_revocation quorate::node_revocation quorate::proto_wire quorate::crypto_frost
       quorate::proto_statement quorate::proto_ssh quorate::proto_acme)
