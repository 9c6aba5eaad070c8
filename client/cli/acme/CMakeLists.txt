# `quorate acme`: what pins an ACME account, made from its key.
quorate_module(client/cli/acme
  SOURCES acme.cpp
  PUBLIC quorate::client_cli_base
  PRIVATE quorate::client_acme_config quorate::proto_acme sodium)
