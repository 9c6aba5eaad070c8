# What went into a node's core, and of its answers what anybody may know, in bytes and out of them
# again.
quorate_module(node/recording
  SOURCES answers.cpp recording.cpp
  PUBLIC quorate::crypto_base quorate::crypto_ed25519 quorate::crypto_frost quorate::node_core
         quorate::proto_oidc quorate::proto_recording
  PRIVATE quorate::proto_layout)
