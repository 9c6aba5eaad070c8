# Signatures by people's own keys: stock ssh-keygen makes them, we check and carry them.
quorate_room(proto/ssh_keygen
  SOURCES spawning.cpp ssh_keygen.cpp
  PUBLIC quorate::crypto_base quorate::proto_open_file quorate::proto_ssh)
