add_subdirectory(matching)

# What a node agrees to sign: its own judgement of a statement that is well formed and whose
# requester is known.
quorate_module(node/policy
  SOURCES access_rules.cpp acme_rules.cpp approvals.cpp certificate_rules.cpp digests.cpp
    file_rules.cpp load_drop_ins.cpp load_people.cpp load_profile.cpp logins.cpp
    policy.cpp profile.cpp release_rules.cpp revocation_rules.cpp rules.cpp selection.cpp soundness.cpp ssh_rules.cpp
    successors.cpp x509_checks.cpp x509_rules.cpp
  PUBLIC quorate::crypto_base quorate::node_config quorate::proto_oidc quorate::node_store quorate::node_policy_hours
         quorate::node_policy_matching
         quorate::proto_ssh quorate::proto_record quorate::proto_request quorate::proto_details
         quorate::proto_acme quorate::proto_statement quorate::proto_subject
  PRIVATE quorate::proto_layout quorate::proto_release quorate::platform_settings nlohmann_json::nlohmann_json
          sodium quorate::platform_text)
