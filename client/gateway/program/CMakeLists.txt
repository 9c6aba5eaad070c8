# quorate-gateway: the process around the gateway.
quorate_module(client/gateway/program
  SOURCES check_sshd.cpp run.cpp format.cpp
  PUBLIC quorate::crypto_base quorate::client_gateway_config quorate::client_gateway_core
         quorate::client_gateway_server
  PRIVATE quorate::client_gateway_sshd quorate::client_gateway_login_driver quorate::client_gateway_memory quorate::client_gateway_status
          quorate::proto_attestation quorate::proto_statement quorate::platform_open_file quorate::platform_settings quorate::platform_text
          quorate::platform_listener quorate::platform_process quorate::platform_web spdlog::spdlog sodium Boost::headers Threads::Threads)

quorate_program(quorate-gateway
  SOURCES main.cpp
  LINK quorate::client_gateway_program quorate::client_gateway_sshd quorate::platform_command_line quorate_version CLI11::CLI11 sodium)
