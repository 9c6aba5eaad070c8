# The pinned TLS connection and its frames, the same for both sides. docs/reference/protocol.md, "Channel".
quorate_module(proto/channel
  SOURCES certificate.cpp context.cpp stream.cpp
  PUBLIC quorate::crypto_base quorate::crypto_ed25519 Boost::headers OpenSSL::SSL OpenSSL::Crypto
         Threads::Threads quorate::proto_layout
  PRIVATE quorate::proto_wire)
