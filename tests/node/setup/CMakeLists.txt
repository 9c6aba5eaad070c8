quorate_test(node_setup_test
  SOURCES export_test.cpp people_test.cpp texts_test.cpp
  LINK quorate::node_setup quorate::node_policy quorate::proto_encoding)

quorate_test(node_folder_test
  SOURCES folder_test.cpp
  LINK quorate::node_setup quorate::node_policy quorate::proto_ssh)
