# What an access gateway verifies before it opens: k of m independent roots vouch for one statement, and the caller
# holds the key that it names.
quorate_module(proto/attestation
  SOURCES decision.cpp dpop.cpp cosign_signature.cpp dsse_envelope.cpp key_binding.cpp policy.cpp policy_lint.cpp revocations.cpp trust_chain.cpp
          signature_cache.cpp site.cpp verify.cpp
  PUBLIC quorate::crypto_base quorate::platform_text quorate::proto_oidc quorate::proto_statement nlohmann_json::nlohmann_json
  PRIVATE quorate::platform_http quorate::proto_encoding quorate::proto_ledger quorate::proto_ssh quorate::proto_x509
          simdjson::simdjson sodium OpenSSL::Crypto)
