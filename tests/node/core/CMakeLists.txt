quorate_test(node_core_test
  SOURCES inbox_test.cpp
  LINK quorate::node_core quorate::node_store)
