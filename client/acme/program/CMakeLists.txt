# quorate-acme: the process around the ACME front end.
quorate_module(client/acme/program
  SOURCES check.cpp folder.cpp init.cpp invite.cpp run.cpp
  PUBLIC quorate::client_acme_config quorate::crypto_base
  PRIVATE quorate::client_acme_server quorate::client_acme_store quorate::client_driver quorate::client_operations_base
    quorate::platform_open_file quorate::platform_process quorate::platform_text quorate::proto_acme quorate::proto_layout
    quorate::proto_ssh nlohmann_json::nlohmann_json spdlog::spdlog sodium Boost::headers Threads::Threads)

quorate_program(quorate-acme
  SOURCES main.cpp
  LINK quorate::client_acme_program quorate::platform_command_line quorate_version CLI11::CLI11 sodium)
