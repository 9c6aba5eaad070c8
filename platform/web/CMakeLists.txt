# HTTP/1.1 as a server, in the clear or in TLS, with limits on everything that a stranger could make grow. Decides nothing.
quorate_module(platform/web
  SOURCES connection.cpp server.cpp tls.cpp
  PUBLIC quorate::crypto_base quorate::platform_http Boost::headers Threads::Threads
  PRIVATE quorate::platform_listener quorate::platform_text OpenSSL::SSL OpenSSL::Crypto)
