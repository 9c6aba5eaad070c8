# What the nodes' responses add up to: which roots can sign, how many more failures each survives, what is wrong, and who
# should type what.
quorate_module(client/status
  COLD doctor_checks.cpp policy_differences.cpp report.cpp
  PUBLIC quorate::client_home quorate::client_rpc quorate::proto_ceremony quorate::proto_ledger quorate::proto_status
         quorate::proto_wire
  PRIVATE quorate::client_audit quorate::client_signing quorate::crypto_base quorate::platform_text quorate::proto_encoding quorate::proto_statement)
