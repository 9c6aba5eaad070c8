# ID tokens of OpenID Connect: whose they are, from which provider, under which of its keys.
quorate_module(proto/oidc
  SOURCES cache_control.cpp claim_checks.cpp discovery.cpp issuer.cpp key_set.cpp providers.cpp token.cpp url.cpp
    verifier.cpp
  PUBLIC quorate::crypto_base quorate::proto_jose quorate::proto_request nlohmann_json::nlohmann_json
  PRIVATE sodium quorate::proto_layout quorate::platform_text)
