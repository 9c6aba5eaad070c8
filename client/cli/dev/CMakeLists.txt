# `quorate dev`: a quorum on this machine.
quorate_module(client/cli/dev
  SOURCES dev.cpp
  PUBLIC quorate::client_cli_base
  PRIVATE quorate::client_dev quorate::client_operations_roots)
