# The I/O that nodes and clients share: the pinned TLS connection, requests to identity providers, the status page over
# HTTP, and ssh-keygen.
quorate_module(proto/io
  # So that a program links only the libraries that it uses.
  APART certificate.cpp context.cpp stream.cpp
  APART code_exchange.cpp blocking_calls.cpp fetcher.cpp
  APART endpoint.cpp
  APART ssh_keygen.cpp
  ALONE page.cpp  # a class of it holds one of the anonymous namespace, which g++ takes from the main file only
  PUBLIC quorate::crypto_base quorate::crypto_ed25519 quorate::platform_net quorate::platform_os quorate::proto_encoding
         quorate::proto_oidc quorate::proto_ssh quorate::proto_status quorate::proto_wire Boost::headers OpenSSL::SSL
         OpenSSL::Crypto Threads::Threads
  PRIVATE CURL::libcurl sodium)
