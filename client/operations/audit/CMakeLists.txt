# Copies the nodes' ledgers into the home, verifies and reads the copies, and traces an artifact in them.
quorate_module(client/operations/audit
  SOURCES explain.cpp find_records.cpp ledger_copies.cpp ledgers.cpp pull_ledgers.cpp read_artifact.cpp root_history.cpp
    trace.cpp verify_ledgers.cpp
  PUBLIC quorate::client_audit quorate::client_operations_releases quorate::client_operations_signing quorate::proto_acme
  PRIVATE quorate::proto_file_type quorate::platform_text)
