quorate_test(sim_world_test
  SOURCES archive_test.cpp disk_test.cpp sqlite_test.cpp world_test.cpp token_test.cpp
  LINK quorate::sim_world quorate::node_ledger quorate::node_store quorate::proto_statement SQLite::SQLite3
       quorate::node_custody)
