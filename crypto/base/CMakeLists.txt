# Nouns that stand in signatures everywhere: Result, Bytes, Entropy, secrets, the invariant.
quorate_module(crypto/base
  SOURCES base64url.cpp bytes.cpp code.cpp hash_table.cpp hex.cpp invariant.cpp plant.cpp printable.cpp probe.cpp
          sha512.cpp system_entropy.cpp
  PUBLIC tl::expected
  PRIVATE sodium)
target_link_libraries(quorate_crypto_base PRIVATE OpenSSL::Crypto)
