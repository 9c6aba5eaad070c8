# X.509 certificates and CRLs: a root's terms, what may be asked for under them, and the exact bytes.
quorate_module(proto/x509
  SOURCES attribute.cpp build.cpp chain.cpp chain_check.cpp csr.cpp decoded.cpp fields.cpp key.cpp name.cpp read.cpp
          read_fields.cpp subject.cpp terms.cpp validity.cpp
  PUBLIC quorate::crypto_base quorate::proto_encoding quorate::proto_ssh
  PRIVATE quorate::platform_text OpenSSL::Crypto)
