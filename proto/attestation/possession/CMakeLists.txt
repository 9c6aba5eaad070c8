# Proofs that whoever is here holds the key that a statement names: DPoP, TLS, SSH.
quorate_module(proto/attestation/possession
  SOURCES certificate.cpp dpop.cpp ssh_challenge.cpp thumbprint.cpp
  PUBLIC quorate::crypto_base quorate::proto_attestation nlohmann_json::nlohmann_json
  PRIVATE quorate::proto_ssh quorate::proto_jose sodium OpenSSL::Crypto quorate::platform_text
    quorate::proto_layout quorate::proto_x509 quorate::platform_http)
