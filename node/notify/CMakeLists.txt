# Runs the operator's `on_waiting` program when something begins to wait for people.
quorate_module(node/notify
  SOURCES event.cpp notifier.cpp run_program.cpp
  PUBLIC quorate::crypto_base Threads::Threads
  PRIVATE quorate::platform_open_file quorate::platform_text nlohmann_json::nlohmann_json)
