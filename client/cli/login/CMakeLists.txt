# `quorate login`: an SSH certificate for whom the identity provider vouches.
quorate_module(client/cli/login
  SOURCES login.cpp
  PUBLIC quorate::client_cli_base
  PRIVATE quorate::client_operations_login quorate::platform_open_file)
