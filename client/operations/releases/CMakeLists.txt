# Signs files and releases, each in the format that its users' tools check.
quorate_module(client/operations/releases
  SOURCES release_input.cpp release_key.cpp release_output.cpp release_signatures.cpp sign_cache.cpp
    sign_files.cpp
  PUBLIC quorate::client_operations_signing
  PRIVATE quorate::client_key_file quorate::platform_open_file quorate::platform_process quorate::platform_text)
