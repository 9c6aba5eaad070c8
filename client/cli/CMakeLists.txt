foreach(module base acme agent attest audit certs dev doctor join login request revoke root setup sign ssh_cert status trust x509_cert)
  add_subdirectory(${module})
endforeach()

# `quorate`: parses the command line, and runs the command that it names.
quorate_module(client/cli
  SOURCES run.cpp
  PUBLIC quorate::client_cli_acme quorate::client_cli_agent quorate::client_cli_attest quorate::client_cli_audit quorate::client_cli_dev
         quorate::client_cli_certs quorate::client_cli_doctor quorate::client_cli_join quorate::client_cli_login quorate::client_cli_setup
         quorate::client_cli_request quorate::client_cli_revoke quorate::client_cli_root quorate::client_cli_sign
         quorate::client_cli_ssh_cert quorate::client_cli_status quorate::client_cli_trust quorate::client_cli_x509_cert
  PRIVATE quorate::platform_command_line quorate::platform_process quorate_version CLI11::CLI11 sodium)
