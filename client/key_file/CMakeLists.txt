# The file of a private key that is in use: has it read by a process of its own, and destroys it.
quorate_module(client/key_file
  SOURCES destroy.cpp exchange.cpp key_file.cpp passphrase.cpp
  PUBLIC quorate::crypto_base quorate::crypto_ed25519 quorate::crypto_rsa
  PRIVATE quorate::platform_process quorate::proto_ssh_keygen quorate::platform_open_file quorate::proto_ssh quorate::platform_text sodium)
add_subdirectory(reader)
