# OpenID Connect without a socket: JSON Web Keys and Signatures, ID tokens, and the code and device flows.
quorate_module(proto/oidc
  SOURCES cache_control.cpp claim_checks.cpp discovery.cpp issuer.cpp key_set.cpp providers.cpp token.cpp url.cpp verifier.cpp
          algorithm.cpp jws.cpp key_file.cpp strict_json.cpp
          code_flow.cpp device_flow.cpp form.cpp offer.cpp public_key.cpp
  PUBLIC quorate::crypto_base quorate::proto_ssh quorate::proto_statement quorate::proto_wire nlohmann_json::nlohmann_json
  PRIVATE quorate::crypto_ed25519 quorate::platform_http quorate::platform_text quorate::proto_encoding quorate::proto_x509
          sodium OpenSSL::Crypto)
