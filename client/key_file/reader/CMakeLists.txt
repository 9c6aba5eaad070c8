# `quorate-read-key`: the formats of private keys. Nothing else links these libraries: they wipe little, and load slowly.
quorate_module(client/key_file/reader
  SOURCES formats.cpp minisign.cpp openpgp.cpp openssh.cpp pkcs8.cpp recognise.cpp
  PUBLIC quorate::client_key_file
  PRIVATE quorate::proto_file_type quorate::proto_release quorate::proto_ssh quorate::platform_text sodium OpenSSL::Crypto PkgConfig::rnp PkgConfig::libssh
    quorate::proto_x509)
quorate_program(quorate-read-key SOURCES program.cpp LINK quorate::client_key_file_reader quorate::platform_open_file)
# Seen from bin/, where it is in an installation.
set_target_properties(quorate-read-key PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/libexec/quorate)
