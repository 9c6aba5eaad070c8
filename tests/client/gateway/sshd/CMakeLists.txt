quorate_test(client_gateway_sshd_test
  SOURCES doors_test.cpp principals_test.cpp
  LINK quorate::client_gateway_sshd quorate::platform_web)
