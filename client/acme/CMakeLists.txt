# All that the ACME front end decides and remembers: its settings, accounts, orders and certificates. Pure: events in,
# actions out.
quorate_module(client/acme
  SOURCES config.cpp
          store_accounts.cpp certificates.cpp invitations.cpp orders.cpp store.cpp
          accounts.cpp authorizations.cpp core.cpp engine.cpp issuance.cpp look_queue.cpp nonces.cpp opening.cpp order.cpp
          problem.cpp requests.cpp revocations.cpp subscriber.cpp validation.cpp
          extras.cpp
  PUBLIC quorate::crypto_base quorate::platform_http quorate::platform_sql quorate::platform_text quorate::proto_acme
         quorate::proto_encoding quorate::proto_statement quorate::proto_status quorate::proto_x509
  PRIVATE quorate::client_home quorate::platform_os quorate::proto_oidc sodium nlohmann_json::nlohmann_json)
