# The signer itself: a message and the time go in, an answer comes out. No socket, no clock, no thread.
quorate_module(node/core
  SOURCES acme.cpp audit.cpp cards.cpp ceremony.cpp codec.cpp commitments.cpp core.cpp core_cards.cpp describe.cpp guests.cpp
          health.cpp inbox.cpp judge.cpp kept_letter.cpp letters.cpp long_lists.cpp passes.cpp planted.cpp policy.cpp
          protected_entries.cpp publish.cpp read_ahead.cpp recording.cpp release.cpp root_certificate.cpp roots.cpp
          sharing.cpp sign.cpp sign_rsa.cpp trial.cpp verdict.cpp x509.cpp
  PUBLIC quorate::crypto_base quorate::crypto_ed25519 quorate::crypto_frost quorate::node_acme quorate::node_ceremony
         quorate::node_config quorate::node_custody quorate::node_ledger quorate::node_policy quorate::node_replication
         quorate::node_revocation quorate::node_store quorate::platform_containers quorate::platform_sql quorate::proto_ceremony
         quorate::proto_encoding quorate::proto_ledger quorate::proto_oidc quorate::proto_ssh quorate::proto_statement
         quorate::proto_wire quorate::proto_x509
  PRIVATE quorate::platform_text quorate::proto_acme quorate::proto_release quorate_version sodium)
