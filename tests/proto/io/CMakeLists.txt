quorate_test(proto_io_test
  SOURCES certificate_test.cpp handshake_test.cpp tls_stream_test.cpp ssh_keygen_test.cpp status_endpoint_test.cpp
  LINK quorate::proto_io quorate::proto_wire)

quorate_test(proto_oidc_fetch_test
  SOURCES code_exchange_test.cpp fetcher_test.cpp tls_pages.cpp
  LINK quorate::proto_io Boost::headers OpenSSL::SSL Threads::Threads
  LABELS tsan)
