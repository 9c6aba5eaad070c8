# An operator's side of changes: leaving a proposal with the nodes, completing it, and carrying signed changes between nodes.
quorate_module(client/changes
  SOURCES approval.cpp change_exchange.cpp change_screen.cpp drafts.cpp founding.cpp offers.cpp
  PUBLIC quorate::client_home quorate::client_revocation quorate::client_signing quorate::crypto_base quorate::proto_ceremony
         quorate::proto_changes quorate::proto_statement quorate::proto_wire
  PRIVATE quorate::client_ceremony quorate::platform_text quorate::proto_encoding quorate::proto_policy quorate::proto_ssh)
