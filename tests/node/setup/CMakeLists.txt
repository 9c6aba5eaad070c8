quorate_test(node_setup_test
  SOURCES export_test.cpp people_test.cpp texts_test.cpp folder_test.cpp
  LINK quorate::node_setup quorate::node_policy quorate::proto_encoding quorate::proto_ssh)
