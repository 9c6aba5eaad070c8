# Gathers one signature from a threshold of nodes, through approvals and changes of epoch: ROAST over FROST, or RSA.
# Pure: events in, actions out.
quorate_module(client/signing
  SOURCES commitment_cache.cpp coordinator.cpp known_epoch.cpp latency.cpp panel.cpp reason.cpp report.cpp reported_verdict.cpp
          rsa_coordinator.cpp session.cpp
          catch_up.cpp chain.cpp follower.cpp
          client_recorder.cpp decode.cpp encode.cpp format.cpp
          letters.cpp pauses.cpp
  PUBLIC quorate::crypto_base quorate::crypto_ed25519 quorate::crypto_frost quorate::proto_ceremony quorate::proto_encoding
         quorate::proto_ledger quorate::proto_statement quorate::proto_wire
  PRIVATE quorate::crypto_rsa quorate::platform_text quorate::proto_ssh)
