# The cards that a node passes on: its own, and those of its partners that clients brought.
quorate_module(node/cards
  SOURCES cards.cpp
  PUBLIC quorate::crypto_base quorate::crypto_ed25519 quorate::node_config quorate::node_store quorate::proto_card
         quorate::proto_layout
  PRIVATE quorate::platform_settings)
