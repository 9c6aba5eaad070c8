# What a node tells of itself: what it decided, what waits, and what is wrong. It sees answers as they leave.
quorate_module(node/status
  SOURCES changes.cpp client_clocks.cpp fault_log.cpp status_page.cpp storage.cpp stranger_log.cpp
  PUBLIC quorate::crypto_base quorate::node_core quorate::proto_acme quorate::proto_record quorate::proto_status
         quorate::crypto_ed25519 quorate::node_config quorate::node_policy quorate::node_upkeep quorate::proto_health quorate::proto_inbox
  PRIVATE quorate::platform_text quorate::proto_ceremony quorate::proto_statement)
