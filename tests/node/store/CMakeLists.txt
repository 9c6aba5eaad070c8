quorate_test(node_store_test
  SOURCES buckets_test.cpp failing_disk_test.cpp store_test.cpp verdicts_test.cpp
  LINK quorate::node_store SQLite::SQLite3)
