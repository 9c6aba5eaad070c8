# All that an access gateway decides and remembers: its settings, who is let in, what the asker is told, and the
# sessions of browsers. No sockets.
quorate_module(client/gateway
  SOURCES answer.cpp authzen.cpp config.cpp authorizer.cpp login/cookies.cpp login/login_handler.cpp login/logins.cpp login/pages.cpp
          login/sessions.cpp login/settings.cpp memory.cpp path_readings.cpp proofs.cpp question.cpp routes.cpp trust_state.cpp
  PUBLIC quorate::crypto_base quorate::platform_http quorate::platform_sql quorate::platform_text quorate::proto_attestation
         quorate::proto_encoding quorate::proto_oidc quorate::proto_ssh quorate::proto_statement quorate::proto_x509
  PRIVATE nlohmann_json::nlohmann_json sodium OpenSSL::Crypto)
