quorate_test(node_inbox_test
  SOURCES inbox_test.cpp
  LINK quorate::node_core quorate::node_store)
