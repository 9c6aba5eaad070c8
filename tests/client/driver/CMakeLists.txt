quorate_test(client_driver_connection_test
  SOURCES connection_test.cpp timer_test.cpp
  LINK quorate::client_driver
  LABELS tsan)

quorate_test(client_driver_signing_test
  SOURCES fake_node.cpp signing_test.cpp
  LINK quorate::client_driver quorate::node_server quorate::proto_request quorate::proto_signing
       quorate::proto_statement quorate::proto_record
  LABELS tsan)
