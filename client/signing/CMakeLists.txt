# Gathers one signature from a threshold of nodes, through approvals and changes of epoch: ROAST over FROST, or RSA.
# Pure: events in, actions out.
quorate_module(client/signing
  SOURCES catch_up.cpp commitment_cache.cpp coordinator.cpp follower.cpp pending_requests.cpp recording.cpp report.cpp
          rsa_coordinator.cpp signer_pool.cpp
  PUBLIC quorate::crypto_base quorate::crypto_ed25519 quorate::crypto_frost quorate::proto_ceremony quorate::proto_encoding
         quorate::proto_ledger quorate::proto_statement quorate::proto_wire
  PRIVATE quorate::crypto_rsa quorate::platform_text quorate::proto_ssh)
