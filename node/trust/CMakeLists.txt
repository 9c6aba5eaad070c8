# What a node holds of revocation lists and trust bundles, and what it may sign of them.
quorate_module(node/trust
  SOURCES crl.cpp held_trust.cpp rows.cpp sign.cpp take.cpp verify.cpp
  PUBLIC quorate::crypto_base quorate::proto_statement quorate::node_store
  PRIVATE quorate::crypto_ed25519 quorate::proto_ssh quorate::proto_layout)
