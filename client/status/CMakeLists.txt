# What the nodes' words add up to: which roots can sign, and how many more failures each survives.
quorate_module(client/status
  SOURCES differences.cpp report.cpp shown.cpp
  PUBLIC quorate::crypto_base quorate::crypto_ed25519 quorate::proto_ceremony quorate::proto_record
         quorate::proto_status quorate::client_home quorate::client_driver quorate::proto_details
  PRIVATE quorate::client_audit quorate::client_coordinator quorate::platform_text)
