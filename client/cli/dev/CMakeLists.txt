# `quorate dev`: a quorum on this machine.
quorate_module(client/cli/dev
  SOURCES dev.cpp dev_acme.cpp
  PUBLIC quorate::client_cli_base quorate::client_dev
  PRIVATE quorate::client_operations_roots)
