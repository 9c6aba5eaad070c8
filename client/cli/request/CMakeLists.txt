# `quorate request`, `approve` and `decline`: work with requests that were saved or wait at the nodes.
quorate_module(client/cli/request
  SOURCES format_waiting.cpp request.cpp
  PUBLIC quorate::client_cli_base quorate::client_operations_requests
  PRIVATE quorate::client_cli_revoke quorate::client_cli_root quorate::client_cli_sign quorate::platform_text)
