quorate_test(node_folder_test
  SOURCES folder_test.cpp
  LINK quorate::node_folder quorate::node_policy_words quorate::proto_ssh)
