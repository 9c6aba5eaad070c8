# What belongs on a revocation list, by what was typed and by the ledgers; and the next trust bundle.
quorate_module(client/trust
  SOURCES certificate_selection.cpp certificates.cpp draft.cpp known_people.cpp ledger_coverage.cpp
    ledger_search.cpp next_bundle.cpp ownership.cpp revocable.cpp revocable_x509.cpp
    shown_serial.cpp subscribers.cpp typed_ids.cpp
  PUBLIC quorate::client_revocation quorate::crypto_base quorate::platform_spill quorate::proto_attestation quorate::proto_ceremony
         quorate::proto_record quorate::proto_statement
  PRIVATE quorate::proto_acme quorate::proto_layout quorate::proto_request quorate::proto_ssh quorate::platform_settings
          nlohmann_json::nlohmann_json quorate::platform_text)
