# What comes next: the revocation list after this one, the trust bundle after this one.
quorate_module(client/trust
  SOURCES certificates.cpp draft.cpp known_people.cpp next_bundle.cpp next_list.cpp revocable.cpp revocable_x509.cpp
    revocation_steps.cpp
  PUBLIC quorate::crypto_base quorate::proto_attestation quorate::proto_ceremony
         quorate::proto_record quorate::proto_statement
  PRIVATE quorate::proto_layout quorate::proto_ssh quorate::platform_settings nlohmann_json::nlohmann_json quorate::platform_text)
