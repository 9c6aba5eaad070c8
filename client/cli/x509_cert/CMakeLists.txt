# `quorate x509-cert`: issues and renews TLS certificates.
quorate_module(client/cli/x509_cert
  SOURCES x509_cert.cpp
  PUBLIC quorate::client_cli_base)
