# What an access gateway verifies before it opens: k of m independent roots vouch for one statement, and the caller
# holds the key that it names.
quorate_module(proto/attestation
  SOURCES decision.cpp envelope.cpp held_lists.cpp lint.cpp format_lint.cpp log_line.cpp missing_lists.cpp policy.cpp
          policy_reader.cpp provider_keys.cpp revocations.cpp root_keys.cpp trust_chain.cpp url_base64.cpp verify.cpp
          vouching.cpp
          certificate.cpp dpop.cpp ssh_challenge.cpp thumbprint.cpp
  PUBLIC quorate::crypto_base quorate::platform_text quorate::proto_oidc quorate::proto_statement nlohmann_json::nlohmann_json
  PRIVATE quorate::platform_http quorate::proto_encoding quorate::proto_ledger quorate::proto_ssh quorate::proto_x509
          PkgConfig::simdjson sodium OpenSSL::Crypto)
