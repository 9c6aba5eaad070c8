# What a node agrees to sign: its own validation of a statement that is well formed and whose requester is known; and
# what it tells people of that.
quorate_module(node/policy
  SOURCES access_rules.cpp acme_rules.cpp approvals.cpp cosign_rules.cpp explain.cpp file_rules.cpp format.cpp hours.cpp load_people.cpp
          load_profile.cpp merged_policy.cpp pattern.cpp policy.cpp profile.cpp release_rules.cpp revocation_rules.cpp rules.cpp selection.cpp
          shared_sections.cpp ssh_rules.cpp warnings.cpp x509_rules.cpp
  PUBLIC quorate::crypto_base quorate::node_config quorate::node_store quorate::platform_text quorate::proto_acme
         quorate::proto_ledger quorate::proto_oidc quorate::proto_requester quorate::proto_ssh quorate::proto_statement
         quorate::proto_changes quorate::proto_wire
  PRIVATE quorate::proto_encoding quorate::proto_policy quorate::proto_release nlohmann_json::nlohmann_json sodium date::date-tz)
