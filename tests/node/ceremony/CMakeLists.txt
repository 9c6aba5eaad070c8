# Whole ceremonies are in tests/cores.
quorate_test(node_ceremony_test
  SOURCES replicas_test.cpp ../replicas/test_server.cpp
  LINK quorate::node_ceremony quorate::node_ledger quorate::platform_sql quorate::platform_sqlite
       quorate::proto_record)
