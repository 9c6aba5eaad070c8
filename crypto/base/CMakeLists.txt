# Nouns that stand in signatures everywhere: Result, Bytes, Entropy, secrets, the invariant.
quorate_module(crypto/base
  SOURCES base64url.cpp bytes.cpp code.cpp expected.cpp hash_table.cpp hex.cpp invariant.cpp printable.cpp probe.cpp sha512.cpp
          system_entropy.cpp
  ALONE plant.cpp  # no program of a release needs it, and so none is linked with the names of the planted bugs
  PUBLIC sodium
  PRIVATE OpenSSL::Crypto)
