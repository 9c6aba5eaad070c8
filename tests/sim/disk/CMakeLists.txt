quorate_test(sim_disk_test PLANTED
  SOURCES archive_test.cpp disk_test.cpp sqlite_test.cpp
  LINK quorate::sim_disk quorate::node_ledger quorate::node_store quorate::proto_statement SQLite::SQLite3)
