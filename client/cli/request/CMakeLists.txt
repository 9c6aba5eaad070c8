# `quorate request` and `quorate approve`: work with saved requests.
quorate_module(client/cli/request
  SOURCES request.cpp
  PUBLIC quorate::client_cli_base
  PRIVATE quorate::client_cli_revoke quorate::client_cli_root quorate::client_cli_sign quorate::client_operations_requests)
