# `quorate ssh-cert`: issues SSH certificates.
quorate_module(client/cli/ssh_cert
  SOURCES ssh_cert.cpp
  PUBLIC quorate::client_cli_base)
