# Starts another program, and waits for its end.
quorate_module(platform/process
  SOURCES spawning.cpp
  PUBLIC quorate::platform_open_file)
