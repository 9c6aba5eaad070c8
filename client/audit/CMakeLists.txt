# An auditor's view of the nodes' ledgers: what was pulled, whether it verifies, and what it says.
quorate_module(client/audit
  SOURCES change_check.cpp cross_check.cpp erasable_texts.cpp finding.cpp ledger_check.cpp ledger_copy.cpp pull.cpp
  PUBLIC quorate::client_home quorate::crypto_base quorate::crypto_ed25519 quorate::platform_containers quorate::proto_ceremony
         quorate::proto_ledger quorate::proto_statement quorate::proto_wire
  PRIVATE quorate::platform_text quorate::proto_encoding quorate::proto_ssh nlohmann_json::nlohmann_json)
