quorate_test(client_login_test
  SOURCES device_flow_test.cpp offer_test.cpp
  LINK quorate::client_login quorate::platform_http)
