# `quorate trust`.
quorate_module(client/cli/trust
  SOURCES trust.cpp
  PUBLIC quorate::client_cli_base
  PRIVATE quorate::client_operations_trust)
