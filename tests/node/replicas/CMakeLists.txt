quorate_test(node_replicas_test
  SOURCES lost_commits_test.cpp members_test.cpp memory_disk.cpp proof_file_test.cpp test_node.cpp test_server.cpp
          turns_test.cpp
  LINK quorate::node_replicas quorate::node_store quorate::platform_sql quorate::platform_sqlite
       quorate::proto_layout)
