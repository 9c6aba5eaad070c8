add_subdirectory(base)
add_subdirectory(agent)
add_subdirectory(sign)
add_subdirectory(x509_cert)
add_subdirectory(ssh_cert)
add_subdirectory(revoke)
add_subdirectory(trust)
add_subdirectory(audit)
add_subdirectory(attest)
add_subdirectory(status)
add_subdirectory(root)
add_subdirectory(dev)

# `quorate`: what people type, and what they read.
quorate_module(client/cli
  SOURCES approve.cpp request.cpp run.cpp
  PUBLIC quorate::client_operations_releases
         quorate::client_cli_attest quorate::client_cli_audit quorate::client_cli_revoke quorate::client_cli_trust quorate::client_cli_base quorate::crypto_base quorate::crypto_ed25519 quorate::proto_ceremony
         quorate::proto_ssh quorate::proto_request quorate::proto_statement
         quorate::proto_blame quorate::proto_record quorate::proto_attestation
         quorate::proto_attestation_possession quorate::client_attest quorate::client_audit quorate::client_home
         quorate::client_coordinator quorate::client_driver quorate::client_status quorate::client_trust quorate::client_x509
         quorate::client_cli_status quorate::client_cli_root quorate::client_cli_dev nlohmann_json::nlohmann_json
  PRIVATE quorate::client_cli_agent
          quorate::client_cli_sign
          quorate::client_cli_x509_cert
          quorate::client_cli_ssh_cert
          quorate::platform_process quorate::platform_command_line quorate::platform_settings quorate::platform_text quorate::platform_open_file quorate::client_dev quorate::proto_ssh_keygen quorate_version CLI11::CLI11 sodium OpenSSL::Crypto)
