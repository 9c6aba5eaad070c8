quorate_test(client_gateway_server_test
  SOURCES authzen_test.cpp gateway_test.cpp refresher_test.cpp doors_test.cpp principals_test.cpp status_page_test.cpp
  LINK quorate::client_gateway_server quorate::proto_ssh quorate::proto_statement quorate_test_gateway_fixture SQLite::SQLite3
       quorate::platform_net
  LABELS tsan)
