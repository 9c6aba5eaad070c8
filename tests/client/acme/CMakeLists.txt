quorate_test(client_acme_test
  SOURCES accounts_test.cpp config_test.cpp limits_test.cpp orders_test.cpp
  LINK quorate::client_acme quorate::platform_text quorate::proto_acme SQLite::SQLite3)
