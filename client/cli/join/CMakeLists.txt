# `quorate join`, `quorate defaults` and `quorate roster`: the commands that make and change a home.
quorate_module(client/cli/join
  SOURCES defaults.cpp join.cpp roster.cpp
  PUBLIC quorate::client_cli_base
  PRIVATE quorate::client_operations_join quorate::client_operations_signing quorate::client_roster quorate::platform_text)
