# node.toml: who this node is, where its token is, who may connect, who may ask for what.
quorate_module(node/config
  COLD config.cpp people.cpp
  PUBLIC quorate::crypto_base quorate::crypto_ed25519 quorate::node_acme quorate::platform_text quorate::proto_ssh
         quorate::proto_statement quorate::proto_wire
  PRIVATE quorate::proto_encoding sodium)
