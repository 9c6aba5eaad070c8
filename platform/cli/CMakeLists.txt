# What a program's commands and options mean to who types them: help after a slip, a man page, what a shell completes.
quorate_module(platform/cli
  COLD command.cpp help.cpp parse.cpp
  PRIVATE quorate::platform_text CLI11::CLI11 nlohmann_json::nlohmann_json sodium)
