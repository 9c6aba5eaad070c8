# Against the nodes' real cores: what a certificate does there is the point.
quorate_test(client_signing_test
  SOURCES brief_test.cpp commitment_cache_test.cpp coordinator_test.cpp waiting_test.cpp property_test.cpp report_test.cpp
          reported_verdict_test.cpp simulated_quorum.cpp ${PROJECT_SOURCE_DIR}/tests/cores/quorum_fixture.cpp following_test.cpp
          pending_requests_test.cpp
  LINK quorate::client_signing quorate::proto_ceremony quorate::crypto_frost quorate::client_rpc quorate::node_core
       quorate::sim_world quorate::proto_ssh quorate::proto_statement sodium)
