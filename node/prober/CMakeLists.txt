# quorate-prober: speaks DNS, HTTP and TLS to untrusted hosts on behalf of a node, and decides nothing.
quorate_module(node/prober
  SOURCES dns.cpp http01.cpp server.cpp probes.cpp tls_alpn01.cpp
  PUBLIC quorate::crypto_base quorate::platform_os quorate::proto_acme
  PRIVATE quorate::platform_cli quorate::platform_text quorate::proto_encoding ${QUORATE_UNBOUND} resolv
          CURL::libcurl OpenSSL::SSL OpenSSL::Crypto Threads::Threads)

quorate_program(quorate-prober COLD
  SOURCES main.cpp
  LINK quorate::node_prober quorate::platform_cli quorate::platform_net quorate::platform_text quorate_commit CLI11::CLI11)
