# What a node tells of itself: what it decided, what waits, and what is wrong. It sees answers as they leave.
quorate_module(node/status
  SOURCES client_clocks.cpp fault_log.cpp status_page.cpp
  PUBLIC quorate::crypto_base quorate::node_core quorate::proto_acme quorate::proto_record quorate::proto_status
  PRIVATE quorate::crypto_ed25519 quorate::proto_ceremony quorate::proto_statement)
