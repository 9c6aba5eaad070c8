# Whole ceremonies are in tests/cores.
quorate_test(node_ceremony_test
  SOURCES replicas_test.cpp ../replication/test_server.cpp
  LINK quorate::node_ceremony quorate::node_ledger quorate::platform_sql quorate::proto_ledger)
