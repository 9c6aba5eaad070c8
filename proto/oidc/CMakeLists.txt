# OpenID Connect without a socket: JSON Web Keys and Signatures, ID tokens, and the code and device flows.
quorate_module(proto/oidc
  SOURCES discovery.cpp id_token.cpp id_token_verifier.cpp jwk.cpp jws.cpp login_flows.cpp login_offer.cpp provider_keys.cpp
  PUBLIC quorate::crypto_base quorate::proto_ssh quorate::proto_statement quorate::proto_wire nlohmann_json::nlohmann_json
  PRIVATE quorate::crypto_ed25519 quorate::platform_http quorate::platform_text quorate::proto_encoding quorate::proto_x509
          sodium OpenSSL::Crypto)
