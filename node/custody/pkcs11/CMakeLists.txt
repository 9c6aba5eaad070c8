# Custody in a PKCS#11 token.
quorate_module(node/custody/pkcs11
  SOURCES backend.cpp config.cpp connection.cpp engine.cpp fault.cpp init.cpp key_wrapping.cpp keys.cpp module.cpp
          session.cpp softhsm.cpp
  PUBLIC quorate::crypto_base quorate::node_custody
  PRIVATE quorate::platform_http quorate::platform_os quorate::proto_encoding OpenSSL::Crypto PkgConfig::p11kit Threads::Threads
          ${CMAKE_DL_LIBS} sodium)
