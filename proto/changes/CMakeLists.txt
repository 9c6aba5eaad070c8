# Signed changes to the shared people and policy: how they travel, and which state follows from them in any order.
quorate_module(proto/changes
  SOURCES change_set.cpp heads.cpp messages.cpp
  PUBLIC quorate::crypto_base quorate::crypto_ed25519 quorate::proto_ceremony quorate::proto_encoding quorate::proto_statement quorate::proto_wire
  PRIVATE quorate::platform_text quorate::proto_ssh)
