# ID tokens of OpenID Connect: whose they are, from which provider, under which of its keys.
# libcjose verifies, once our own checks have left nothing to guess.
quorate_module(proto/oidc
  SOURCES algorithm.cpp cache_control.cpp claim_checks.cpp discovery.cpp issuer.cpp key_set.cpp providers.cpp public_key.cpp
    strict_json.cpp token.cpp url.cpp verifier.cpp
  PUBLIC quorate::crypto_base quorate::proto_request nlohmann_json::nlohmann_json
  PRIVATE quorate::crypto_ed25519 quorate::proto_ssh ${QUORATE_CJOSE} sodium OpenSSL::Crypto
    quorate::proto_layout quorate::platform_text)
