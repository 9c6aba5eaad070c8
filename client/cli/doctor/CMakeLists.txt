# `quorate doctor`.
quorate_module(client/cli/doctor
  SOURCES doctor.cpp
  PUBLIC quorate::client_cli_base
  PRIVATE quorate::client_doctor quorate::client_operations_doctor)
