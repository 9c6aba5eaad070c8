# OpenSSH's documents: keys and signatures, certificates, SSHSIG, revocation lists. One reader and
# one writer each, for node, client and tests; strict, and the same bytes from everybody.
quorate_module(proto/ssh
  SOURCES armour.cpp der.cpp key_text.cpp krl.cpp network.cpp ssh_buffer.cpp ssh_certificate.cpp ssh_key.cpp sshsig.cpp
  PUBLIC quorate::crypto_base quorate::crypto_ed25519 quorate::proto_encoding
  PRIVATE quorate::platform_text sodium OpenSSL::Crypto)
