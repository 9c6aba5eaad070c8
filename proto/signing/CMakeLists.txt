# What a signing session is called and what a node signs when it answers one: blame must be portable.
quorate_module(proto/signing
  SOURCES brief.cpp rsa.cpp session.cpp
  PUBLIC quorate::crypto_base quorate::crypto_ed25519 quorate::crypto_frost quorate::crypto_rsa quorate::proto_layout
  PRIVATE quorate::proto_record)
