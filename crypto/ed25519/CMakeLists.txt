# The Ed25519 group and its ordinary signatures. Whatever is secret goes through libsodium's constant-time calls; what is
# public, through crypto/vartime.
quorate_module(crypto/ed25519
  SOURCES foreign_key.cpp known_keys.cpp point.cpp public_arithmetic.cpp scalar.cpp signing_key.cpp
  PUBLIC quorate::crypto_base quorate::crypto_vartime
  PRIVATE sodium)
