# A node's own rules judge each list that the client writes.
quorate_test(client_revocation_test
  SOURCES ${PROJECT_SOURCE_DIR}/tests/node/trust/fixture.cpp next_list_test.cpp revoking_test.cpp
  LINK quorate::client_handover quorate::client_revocation quorate::node_trust quorate::proto_wire quorate::crypto_dkg)
