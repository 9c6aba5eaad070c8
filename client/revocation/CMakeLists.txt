# Revoking: which certificates exist by the ledgers, what belongs on the next list and the next trust bundle, and who
# holds them.
quorate_module(client/revocation
  SOURCES issued_certificate.cpp certificate_selection.cpp ledger_certificates.cpp inventory.cpp known_people.cpp ledger_coverage.cpp
          ledger_search.cpp list_exchange.cpp next_bundle.cpp next_list.cpp ownership.cpp persons.cpp revocable.cpp
          revocable_x509.cpp revoking.cpp search_terms.cpp subscribers.cpp
  PUBLIC quorate::client_home quorate::crypto_base quorate::crypto_ed25519 quorate::platform_containers
         quorate::proto_attestation quorate::proto_ceremony quorate::proto_ledger quorate::proto_requester quorate::proto_statement
         quorate::proto_x509
  PRIVATE quorate::client_ceremony quorate::platform_text quorate::proto_acme quorate::proto_encoding
          quorate::proto_release quorate::proto_ssh nlohmann_json::nlohmann_json)
