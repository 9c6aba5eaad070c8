# A key that nobody ever held: Pedersen's DKG with Feldman commitments, proofs of possession, and
# the sealed envelopes in which shares travel; and new shares of a key that is shared already.
quorate_module(crypto/dkg
  SOURCES dealer.cpp receiver.cpp sharing.cpp
  ALONE envelope.cpp  # the simulator links another in its place
  PUBLIC quorate::crypto_base quorate::crypto_ed25519 quorate::crypto_frost
  PRIVATE sodium)
