# The I/O that nodes and clients share: the pinned TLS connection, requests to identity providers, the status page over
# HTTP, and ssh-keygen.
quorate_module(proto/io
  # So that a program links only the libraries that it uses.
  APART tls_pinning.cpp tls_stream.cpp
  APART provider_requests.cpp
  APART status_endpoint.cpp
  APART ssh_keygen.cpp
  ALONE https_client.cpp  # a class of it holds one of the anonymous namespace, which g++ takes from the main file only
  PUBLIC quorate::crypto_base quorate::crypto_ed25519 quorate::platform_net quorate::platform_os quorate::proto_encoding
         quorate::proto_oidc quorate::proto_ssh quorate::proto_status quorate::proto_wire Boost::headers OpenSSL::SSL
         OpenSSL::Crypto Threads::Threads
  PRIVATE CURL::libcurl sodium)
