# Threshold RSA after Shoup, with shares over the integers: dealing, partial signatures and their proofs.
quorate_module(crypto/rsa
  SOURCES dealing.cpp envelope.cpp integer.cpp interpolation.cpp padding.cpp partial.cpp private_key.cpp proof.cpp resharing.cpp
          sharing.cpp
  ALONE primes.cpp  # the simulator links another in its place
  PUBLIC quorate::crypto_base quorate::crypto_frost OpenSSL::Crypto
  PRIVATE sodium)
