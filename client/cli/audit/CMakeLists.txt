# `quorate audit`.
quorate_module(client/cli/audit
  SOURCES audit.cpp format_audit.cpp format_reports.cpp
  PUBLIC quorate::client_cli_base quorate::client_operations_audit
  PRIVATE quorate::client_cli_status quorate::platform_text)
