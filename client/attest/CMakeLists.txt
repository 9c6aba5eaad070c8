# Gathers an attestation: one statement, and the word of as many independent roots as a policy wants.
quorate_module(client/attest
  SOURCES root_request.cpp gather.cpp discovery.cpp payload.cpp quorum_home.cpp tally.cpp terms.cpp
  PUBLIC quorate::crypto_base quorate::crypto_ed25519 quorate::proto_attestation quorate::proto_ceremony
         quorate::proto_request quorate::proto_statement quorate::client_coordinator quorate::client_driver
         quorate::client_home Boost::headers
  PRIVATE quorate::crypto_frost quorate::platform_text quorate::proto_ssh quorate::proto_layout quorate::proto_record
          nlohmann_json::nlohmann_json)
