# The file of a private key that is in use: has it read by a process of its own, and destroys it.
quorate_room(client/key_file
  SOURCES destroy.cpp exchange.cpp key_file.cpp passphrase.cpp
  PUBLIC quorate::crypto_base quorate::crypto_ed25519 quorate::crypto_rsa
  PRIVATE quorate::proto_ssh_keygen quorate::proto_open_file quorate::proto_ssh quorate::proto_text sodium)
add_subdirectory(reader)
