# The requests that wait at a node for approvals: kept durably, and within bounds.
quorate_module(node/inbox
  SOURCES inbox.cpp kept_letter.cpp
  PUBLIC quorate::crypto_base quorate::node_store quorate::proto_inbox quorate::proto_ssh quorate::proto_statement
  PRIVATE quorate::proto_layout)
