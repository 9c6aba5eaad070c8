# An auditor's view of the nodes' ledgers: what was pulled, whether it verifies, and what it says.
quorate_module(client/audit
  SOURCES approvals.cpp cosigning.cpp cross_check.cpp explanations.cpp finding.cpp frontier.cpp ledger_check.cpp pull.cpp receipts.cpp
    refusals.cpp replica.cpp texts.cpp
  PUBLIC quorate::crypto_base quorate::crypto_ed25519 quorate::proto_layout quorate::proto_record
         quorate::proto_ceremony quorate::proto_statement quorate::client_home quorate::platform_spill
  PRIVATE nlohmann_json::nlohmann_json quorate::platform_text quorate::proto_request quorate::proto_ssh)
