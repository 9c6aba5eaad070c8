# `quorate sign`: signs files and releases.
quorate_module(client/cli/sign
  SOURCES sign.cpp
  PUBLIC quorate::client_cli_base quorate::client_operations_releases)
