quorate_test(client_audit_test
  SOURCES change_check_test.cpp cosigning_test.cpp cross_check_test.cpp frontier_test.cpp index_test.cpp ledger.cpp ledger_check_test.cpp
    pull_test.cpp replica_test.cpp spill_test.cpp
  LINK quorate::client_audit quorate::client_index)
