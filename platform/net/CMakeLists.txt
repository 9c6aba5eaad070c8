# Sockets that listen, and HTTP/1.1 as a server, in the clear or in TLS, with limits on everything that an unknown peer could
# make grow. It also tells systemd that a service is ready. Decides nothing.
quorate_module(platform/net
  SOURCES connection.cpp listen.cpp server.cpp systemd.cpp tls.cpp unix_socket.cpp
  PUBLIC quorate::crypto_base quorate::platform_http quorate::platform_os Boost::headers Threads::Threads
  PRIVATE quorate::platform_text OpenSSL::SSL OpenSSL::Crypto)
