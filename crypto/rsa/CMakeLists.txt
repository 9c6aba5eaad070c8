# Threshold RSA.
quorate_room(crypto/rsa
  SOURCES sharing.cpp
  PUBLIC quorate::crypto_base)
