# What all commands of `quorate` share: the console, and how a command names its flags.
quorate_module(client/cli/base
  SOURCES arguments.cpp console.cpp long_result.cpp format_signed.cpp format_verdict.cpp signing.cpp
  PUBLIC quorate::client_operations_certificates nlohmann_json::nlohmann_json
  PRIVATE quorate::platform_command_line quorate::platform_open_file quorate::platform_text quorate::proto_ssh_keygen CLI11::CLI11)
