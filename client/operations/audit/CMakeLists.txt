# Copies the nodes' ledgers into the home, verifies and reads the copies, and traces an artifact in them.
quorate_module(client/operations/audit
  SOURCES ledgers.cpp pull_ledgers.cpp root_history.cpp
  PUBLIC quorate::client_audit quorate::client_operations_signing)
