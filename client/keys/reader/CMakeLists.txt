# `quorate-read-key`: the formats of private keys. Nothing else links these libraries: they wipe little, and load slowly.
quorate_module(client/keys/reader
  COLD formats.cpp minisign.cpp openpgp.cpp openssh.cpp pkcs8.cpp
  PUBLIC quorate::client_keys
  PRIVATE quorate::crypto_base quorate::crypto_ed25519 quorate::platform_os quorate::platform_text quorate::proto_encoding
          quorate::proto_release quorate::proto_ssh quorate::proto_x509 sodium OpenSSL::Crypto PkgConfig::rnp PkgConfig::libssh)

quorate_program(quorate-read-key SOURCES program.cpp LINK quorate::client_keys_reader quorate::platform_os)
# Seen from bin/, where it is in an installation.
set_target_properties(quorate-read-key PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/libexec/quorate)
add_dependencies(quorate quorate-read-key)
