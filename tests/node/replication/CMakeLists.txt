# Together, so that one server does for all. tests/replicas kills the real command at each step.
quorate_test(node_move_test TOGETHER LABELS heavy
  SOURCES move_test.cpp
  LINK quorate::node_replication quorate::platform_postgres quorate::platform_sql quorate::proto_statement quorate_test_postgres)

quorate_test(node_replication_test
  SOURCES lost_commits_test.cpp members_test.cpp memory_disk.cpp proof_file_test.cpp test_node.cpp test_server.cpp
          turns_test.cpp
  LINK quorate::node_replication quorate::node_store quorate::platform_sql quorate::proto_encoding)
