# Custody in a PKCS#11 token.
quorate_module(node/custody/pkcs11
  SOURCES backend.cpp connection.cpp engine.cpp fault.cpp init.cpp keys.cpp module.cpp pulse.cpp refused_pin.cpp rsa.cpp
          sealing.cpp session.cpp softhsm.cpp uri.cpp wrapping.cpp
  PUBLIC quorate::crypto_base quorate::node_custody
  PRIVATE quorate::platform_http quorate::platform_os quorate::proto_encoding OpenSSL::Crypto PkgConfig::p11kit Threads::Threads
          ${CMAKE_DL_LIBS} sodium)
