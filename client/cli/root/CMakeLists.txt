# `quorate root` and `quorate dealer`.
quorate_module(client/cli/root
  SOURCES accept.cpp certify.cpp chain.cpp create.cpp dealer.cpp format_root.cpp reshare.cpp retire.cpp root.cpp
  PUBLIC quorate::client_cli_base quorate::client_operations_roots)
