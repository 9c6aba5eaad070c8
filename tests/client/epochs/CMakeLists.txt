# Against the nodes' real cores: what a certificate does there is the point.
quorate_test(client_epochs_test
  SOURCES ${PROJECT_SOURCE_DIR}/tests/cores/quorum_fixture.cpp following_test.cpp
  LINK quorate::client_epochs quorate::client_driver quorate::node_codec quorate::sim_node quorate::proto_ssh
       quorate::proto_request quorate::proto_statement)
