# The signer itself: a decoded message and the time go in, an answer comes out. No socket, no
# clock, no thread.
quorate_module(node/core
  SOURCES acme.cpp audit.cpp cards.cpp ceremony.cpp commitments.cpp core.cpp describe.cpp guests.cpp health.cpp judge.cpp letters.cpp long_lists.cpp planted.cpp
          policy.cpp protected_entries.cpp publish.cpp read_ahead.cpp release.cpp root_certificate.cpp roots.cpp sharing.cpp sign.cpp sign_rsa.cpp
          verdict.cpp x509.cpp
  PUBLIC quorate::crypto_base quorate::crypto_ed25519 quorate::crypto_frost quorate::proto_ceremony
         quorate::proto_health quorate::proto_request quorate::proto_signing quorate::proto_statement quorate::proto_record
         quorate::node_ceremony quorate::node_config quorate::node_custody quorate::node_errands quorate::node_handover quorate::node_trust
         quorate::node_journal quorate::node_refusal quorate::node_ledger quorate::proto_oidc quorate::node_policy
         quorate::node_store quorate::node_upkeep quorate::node_verdicts quorate::node_acme quorate::node_attempts quorate::proto_acme
         quorate::node_cards quorate::node_guests quorate::node_inbox quorate::proto_card quorate::proto_details quorate::proto_inbox
         quorate::node_replicas
  PRIVATE quorate::node_migration quorate::platform_text quorate::proto_ssh quorate::proto_layout quorate_version sodium)
