quorate_test(node_status_test
  SOURCES health_test.cpp log_test.cpp status_page_test.cpp
  LINK quorate::node_status quorate::proto_record)
