# `quorate attest`, `quorate verify` and `quorate policy lint`.
quorate_module(client/cli/attest
  SOURCES attest.cpp format_attest.cpp policy_lint.cpp
  PUBLIC quorate::client_cli_base quorate::client_operations_attest
  PRIVATE quorate::platform_text)
