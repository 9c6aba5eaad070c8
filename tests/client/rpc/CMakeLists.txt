quorate_test(client_rpc_test
  SOURCES connection_test.cpp timer_test.cpp fake_node.cpp signing_test.cpp attest/payload_test.cpp attest/tally_test.cpp
          attest/terms_test.cpp
  LINK quorate::client_rpc quorate::node_server quorate::proto_statement quorate::proto_ceremony quorate::proto_ledger
       nlohmann_json::nlohmann_json
  LABELS tsan)
