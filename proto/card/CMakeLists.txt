# The cards with which people and nodes introduce themselves.
quorate_module(proto/card
  SOURCES node_card.cpp person_card.cpp received.cpp
  PUBLIC quorate::crypto_base quorate::crypto_ed25519 quorate::platform_settings quorate::proto_layout quorate::proto_ssh
  PRIVATE quorate::platform_text)
