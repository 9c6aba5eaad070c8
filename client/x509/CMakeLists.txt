# X.509 as people and other programs hand it over, brought into the forms of proto/x509.
quorate_module(client/x509
  SOURCES applicant.cpp chain_file.cpp container.cpp existing_ca.cpp installed.cpp new_key.cpp openssl_values.cpp successor.cpp typed.cpp
  PUBLIC quorate::client_key_file quorate::crypto_base quorate::proto_x509 quorate::proto_ssh
  PRIVATE quorate::proto_file_type quorate::platform_text OpenSSL::Crypto PkgConfig::idn2 sodium)
