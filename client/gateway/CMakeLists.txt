# All that an access gateway decides and remembers: its settings, who is let in, what the asker is told, and the
# sessions of browsers. No sockets.
quorate_module(client/gateway
  SOURCES config.cpp find_route.cpp read_route.cpp
          memory.cpp
          answer.cpp authzen.cpp challenges.cpp decision_log.cpp judge.cpp trust_state.cpp program_question.cpp proofs.cpp
          question.cpp ssh_login.cpp tls_clients.cpp
          login/cookie.cpp login/login_handler.cpp login/logins.cpp login/logins_table.cpp login/pages.cpp login/provider.cpp
          login/session_key.cpp login/sessions.cpp login/settings.cpp login/style.cpp
  PUBLIC quorate::crypto_base quorate::platform_http quorate::platform_sql quorate::platform_text quorate::proto_attestation
         quorate::proto_encoding quorate::proto_oidc quorate::proto_ssh quorate::proto_statement quorate::proto_x509
  PRIVATE quorate::crypto_ed25519 nlohmann_json::nlohmann_json sodium OpenSSL::Crypto)
