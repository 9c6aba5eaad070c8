quorate_test(client_keys_test
  SOURCES destroy_test.cpp formats_test.cpp openpgp_test.cpp passphrase_test.cpp existing_ca_test.cpp typed_test.cpp
  LINK quorate::client_keys quorate::platform_os quorate::proto_ssh)
add_dependencies(client_keys_test quorate-read-key)
# As deep as bin/, so that it finds the reader in the way that `quorate` does.
set_target_properties(client_keys_test PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/tests)
