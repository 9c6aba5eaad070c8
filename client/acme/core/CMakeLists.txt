# All that the ACME front end decides. Pure: events in, actions out.
quorate_module(client/acme/core
  SOURCES accounts.cpp authorizations.cpp core.cpp engine.cpp issuance.cpp look_queue.cpp
    nonces.cpp opening.cpp order.cpp problem.cpp requests.cpp revocations.cpp subscriber.cpp
    validation.cpp
  PUBLIC quorate::crypto_base quorate::client_acme_config quorate::client_acme_store
    quorate::platform_http quorate::proto_layout quorate::proto_revocation quorate::proto_statement
    quorate::proto_x509
  PRIVATE quorate::crypto_ed25519 quorate::platform_text quorate::proto_acme quorate::proto_jose
    quorate::proto_request quorate::proto_ssh nlohmann_json::nlohmann_json sodium)
