quorate_test(node_inbox_test
  SOURCES inbox_test.cpp
  LINK quorate::node_inbox quorate::node_store)
