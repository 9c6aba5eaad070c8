quorate_test(node_config_test
  SOURCES config_test.cpp scale_test.cpp
  LINK quorate::node_config quorate::crypto_ed25519)
