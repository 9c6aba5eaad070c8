# Together, so that one server does for all. tests/replicas kills the real command at each step.
quorate_test(node_move_test TOGETHER LABELS heavy
  SOURCES move_test.cpp
  LINK quorate::node_move quorate::platform_postgres quorate::platform_sqlite quorate::proto_statement quorate_test_postgres)
