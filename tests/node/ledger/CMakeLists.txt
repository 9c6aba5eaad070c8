set(on_both_drivers reading_again_test.cpp shared_aging_test.cpp)
set(under_test quorate::node_ledger quorate::platform_sql quorate::proto_statement)

quorate_test(node_ledger_test
  SOURCES aging_test.cpp cosigner_test.cpp erasure_test.cpp frozen_keeper_test.cpp history_test.cpp ledger_test.cpp
          proofs_test.cpp tampering_test.cpp ${on_both_drivers} on_sqlite.cpp
  LINK ${under_test} quorate::platform_sql SQLite::SQLite3)

# Together, so that one server does for all, and no suite has the name of one above.
quorate_test(node_ledger_on_postgres_test TOGETHER LABELS heavy
  SOURCES ${on_both_drivers} on_postgres.cpp
  LINK ${under_test} quorate::platform_postgres quorate_test_postgres)
