# Keys, CSRs and CAs as people and other programs hand them over. A private key's file is read by a process of its own.
quorate_module(client/keys
  COLD applicant.cpp certificate_files.cpp exchange.cpp existing_ca.cpp key_file.cpp openssl_values.cpp
       passphrase.cpp
  PUBLIC quorate::crypto_base quorate::crypto_ed25519 quorate::crypto_rsa quorate::proto_ssh quorate::proto_x509
  PRIVATE quorate::platform_os quorate::platform_text quorate::proto_encoding sodium OpenSSL::Crypto PkgConfig::idn2)
