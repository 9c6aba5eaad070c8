# Signatures by people's own keys: stock ssh-keygen makes them, we check and carry them.
quorate_module(proto/ssh_keygen
  SOURCES ssh_keygen.cpp
  PUBLIC quorate::crypto_base quorate::platform_open_file quorate::proto_ssh
  PRIVATE quorate::platform_process)
