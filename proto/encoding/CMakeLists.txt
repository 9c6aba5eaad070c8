# The one encoding of everything that is hashed or signed, the files of recordings, and what to say of a file of the
# wrong type.
quorate_module(proto/encoding
  # sha256.cpp sets a macro that must come before any header of OpenSSL.
  SOURCES sha256.cpp file_type.cpp labelled.cpp layout.cpp protocol.cpp recording.cpp
  PUBLIC quorate::crypto_base quorate::crypto_ed25519
  PRIVATE quorate::platform_text OpenSSL::Crypto sodium)
