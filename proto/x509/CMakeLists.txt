# X.509 certificates and CRLs: a root's constraints, what may be asked for under them, and the exact bytes.
quorate_module(proto/x509
  SOURCES chain.cpp csr.cpp decoded.cpp encode_certificate_and_crl.cpp fields.cpp key.cpp name_constraints.cpp
          read_certificate_and_crl.cpp subject.cpp
  PUBLIC quorate::crypto_base quorate::proto_encoding quorate::proto_ssh
  PRIVATE quorate::platform_text OpenSSL::Crypto)
