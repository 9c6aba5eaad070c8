# The formats in which software is released, as stock tools read them: apt, git, lists of hashes, rpm, OpenPGP, minisign, Nix.
quorate_module(proto/release
  SOURCES apt.cpp git_tag.cpp lines.cpp minisign.cpp nix.cpp openpgp.cpp openpgp_certificate.cpp rpm.cpp sums.cpp
  PUBLIC quorate::crypto_base quorate::crypto_ed25519 quorate::proto_encoding quorate::proto_ssh
  PRIVATE quorate::platform_text OpenSSL::Crypto sodium)
