# What an access gateway verifies before it opens: k of m independent roots vouch for one statement.
quorate_module(proto/attestation
  SOURCES decision.cpp envelope.cpp held_lists.cpp lint.cpp format_lint.cpp log_line.cpp missing_lists.cpp policy.cpp policy_reader.cpp
    provider_keys.cpp revocations.cpp root_keys.cpp trust_chain.cpp url_base64.cpp verify.cpp vouching.cpp
  PUBLIC quorate::crypto_base quorate::proto_statement quorate::proto_oidc
  PRIVATE quorate::crypto_ed25519 quorate::proto_ssh quorate::proto_layout quorate::proto_record
    quorate::platform_settings nlohmann_json::nlohmann_json PkgConfig::simdjson sodium quorate::platform_text)
