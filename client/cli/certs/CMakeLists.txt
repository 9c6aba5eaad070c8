# `quorate certs`.
quorate_module(client/cli/certs
  SOURCES certs.cpp format_certs.cpp
  PUBLIC quorate::client_cli_base quorate::client_certs
  PRIVATE quorate::client_operations_revocation quorate::platform_text)
