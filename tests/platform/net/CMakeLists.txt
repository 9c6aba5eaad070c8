quorate_test(platform_net_test
  SOURCES limits_test.cpp server_test.cpp socket_test.cpp tls_test.cpp
  LINK quorate::platform_net OpenSSL::SSL OpenSSL::Crypto
  LABELS tsan)
