# Custody without a token: key files under a passphrase.
quorate_module(node/custody/file
  SOURCES backend.cpp disk.cpp
  PUBLIC quorate::node_custody
  PRIVATE quorate::proto_layout quorate::platform_open_file sodium)
