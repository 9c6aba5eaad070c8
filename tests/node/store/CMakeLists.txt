set(on_both_drivers
  rate_limit_buckets_test.cpp store_test.cpp tables_test.cpp erasable_texts_test.cpp trust_rows_test.cpp verdicts_test.cpp)

quorate_test(node_store_test
  SOURCES ${on_both_drivers} failing_disk_test.cpp file_test.cpp on_sqlite.cpp serial_packs_test.cpp
  LINK quorate::node_store quorate::node_revocation quorate::platform_sql SQLite::SQLite3)

# Together, so that one server does for all, and no suite has the name of one above.
quorate_test(node_store_on_postgres_test TOGETHER LABELS heavy
  SOURCES ${on_both_drivers} on_postgres.cpp
  LINK quorate::node_store quorate::node_revocation quorate::platform_postgres quorate_test_postgres)
