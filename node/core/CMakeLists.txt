# The signer itself: a call and the time go in, a response comes out. No socket, no clock, no thread.
quorate_module(node/core
  SOURCES acme.cpp audit.cpp cards.cpp ceremony_calls.cpp codec.cpp core.cpp describe.cpp guests.cpp health.cpp inbox.cpp
          request_validator.cpp administrator_checks.cpp operator_checks.cpp pending_requests.cpp planted.cpp policy_in_force.cpp
          publishing.cpp recording.cpp root_certificates.cpp roots.cpp signing.cpp replica_sync.cpp stored_changes.cpp verdict_writer.cpp
  PUBLIC quorate::crypto_base quorate::crypto_ed25519 quorate::crypto_frost quorate::node_acme quorate::node_ceremony
         quorate::node_config quorate::node_custody quorate::node_ledger quorate::node_policy quorate::node_replication
         quorate::node_revocation quorate::node_store quorate::platform_containers quorate::platform_sql quorate::proto_ceremony
         quorate::proto_encoding quorate::proto_ledger quorate::proto_oidc quorate::proto_ssh quorate::proto_statement
         quorate::proto_acme quorate::proto_changes quorate::proto_release quorate::proto_requester quorate::proto_wire quorate::proto_x509
  PRIVATE quorate::platform_text quorate_version sodium)
