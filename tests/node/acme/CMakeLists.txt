quorate_test(node_acme_test
  SOURCES caa_test.cpp challenge_validation_test.cpp reach_test.cpp settings_test.cpp
  LINK quorate::node_acme)
