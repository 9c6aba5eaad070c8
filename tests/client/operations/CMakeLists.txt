quorate_test(client_operations_test
  SOURCES dev/place_test.cpp dev/process_test.cpp
  LINK quorate::client_operations)
quorate_test(client_operations_audit_test
  SOURCES ../audit/ledger.cpp audit/threads_test.cpp
  LINK quorate::client_operations
  LABELS tsan)
