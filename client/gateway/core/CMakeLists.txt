# The gateway's mind: what is asked in whichever shape, who is let in, and what the asker is told.
quorate_module(client/gateway/core
  SOURCES answer.cpp authzen.cpp challenges.cpp decision_log.cpp judge.cpp trust_state.cpp program_question.cpp proofs.cpp
    question.cpp ssh_login.cpp tls_clients.cpp
  PUBLIC quorate::crypto_base quorate::client_gateway_config quorate::client_gateway_memory
         quorate::proto_attestation quorate::platform_http quorate::proto_revocation quorate::proto_x509
  PRIVATE quorate::proto_attestation_possession quorate::proto_ssh quorate::proto_oidc
          quorate::proto_statement nlohmann_json::nlohmann_json sodium OpenSSL::Crypto quorate::platform_text)
