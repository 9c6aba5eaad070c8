# `quorate status`, `blame` and `introduce`: how this client and the nodes stand with each other.
quorate_module(client/cli/status
  SOURCES blame.cpp format_status.cpp introduce.cpp status.cpp
  PUBLIC quorate::client_cli_base quorate::client_status
  PRIVATE quorate::client_operations_roots quorate::platform_settings quorate::platform_text quorate::proto_blame quorate_version)
