# What several revocation lists say together, and how much a list may hold: the same for nodes and clients.
quorate_module(proto/revocation
  SOURCES entries.cpp list_signature.cpp
  PUBLIC quorate::proto_statement)
