# `quorate setup`.
quorate_module(client/cli/setup
  SOURCES setup.cpp timer.cpp
  PUBLIC quorate::client_cli_base
  PRIVATE quorate::client_cli_root quorate::client_dev quorate::client_operations_setup quorate::platform_process)
