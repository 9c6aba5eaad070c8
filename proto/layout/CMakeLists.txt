# The one encoding of everything that is hashed or signed, and the labels that keep its uses apart.
quorate_module(proto/layout
  SOURCES labelled.cpp reader.cpp sha256.cpp writer.cpp
  PUBLIC quorate::crypto_base quorate::crypto_ed25519
  PRIVATE OpenSSL::Crypto)
