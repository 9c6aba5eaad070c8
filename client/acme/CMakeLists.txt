# All that the ACME front end decides and remembers: its settings, accounts, orders and certificates. Pure: events in,
# actions out.
quorate_module(client/acme
  SOURCES accounts.cpp challenges.cpp config.cpp core.cpp engine.cpp invitations.cpp issuance.cpp new_order.cpp nonces.cpp
          order.cpp problem.cpp rate_limits.cpp revocations.cpp routes.cpp status.cpp store.cpp
  PUBLIC quorate::crypto_base quorate::platform_http quorate::platform_sql quorate::platform_text quorate::proto_acme
         quorate::proto_encoding quorate::proto_statement quorate::proto_status quorate::proto_x509
  PRIVATE quorate::client_home quorate::platform_os quorate::proto_oidc sodium nlohmann_json::nlohmann_json)
