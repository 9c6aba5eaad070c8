# Gathers one signature from a threshold of nodes: ROAST over FROST, or RSA. Pure: events in, actions out.
quorate_module(client/coordinator
  SOURCES commitment_cache.cpp coordinator.cpp known_epoch.cpp latency.cpp panel.cpp reason.cpp report.cpp
    reported_verdict.cpp rsa_coordinator.cpp session.cpp
  PUBLIC quorate::crypto_base quorate::crypto_ed25519 quorate::crypto_frost quorate::proto_layout
         quorate::proto_blame quorate::proto_ceremony quorate::proto_record quorate::proto_signing quorate::proto_statement
  PRIVATE quorate::crypto_rsa)
