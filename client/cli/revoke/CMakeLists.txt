# `quorate revoke` and `quorate krl`.
quorate_module(client/cli/revoke
  SOURCES krl.cpp repeat.cpp revoke.cpp
  PUBLIC quorate::client_cli_base quorate::client_operations_revocation
  PRIVATE quorate::client_acme_config quorate::client_cli_trust quorate::proto_layout)
