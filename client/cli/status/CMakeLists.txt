# `quorate status`, `blame` and `introduce`: how this client and the nodes stand with each other.
quorate_module(client/cli/status
  SOURCES blame.cpp format_status.cpp introduce.cpp
  PUBLIC quorate::client_cli_base quorate::client_status
  PRIVATE quorate::platform_settings quorate::proto_blame)
