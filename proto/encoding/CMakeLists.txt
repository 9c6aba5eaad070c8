# The one encoding of everything that is hashed or signed, the files of recordings, and what to say of a file of the
# wrong type.
quorate_module(proto/encoding
  SOURCES file_type.cpp labelled.cpp layout.cpp recording.cpp sha256.cpp
  PUBLIC quorate::crypto_base quorate::crypto_ed25519
  PRIVATE quorate::platform_text OpenSSL::Crypto sodium)
