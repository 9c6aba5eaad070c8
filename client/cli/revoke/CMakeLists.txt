# `quorate revoke`, `quorate krl` and `quorate trust`.
quorate_module(client/cli/revoke
  SOURCES deliver_trust.cpp
  PUBLIC quorate::client_cli_base quorate::client_operations_revocation)
