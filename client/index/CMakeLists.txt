# An index of each ledger's copy in the home, so that a search reads only the records that it needs.
quorate_module(client/index
  SOURCES index.cpp
  PUBLIC quorate::client_audit quorate::client_home quorate::client_revocation
  PRIVATE quorate::proto_encoding quorate::proto_statement sodium)
