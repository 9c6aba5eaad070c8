# Processes: starts another program and waits for its end, and sets up the heap of this one.
quorate_module(platform/process
  SOURCES heap.cpp spawning.cpp
  PUBLIC quorate::platform_open_file)
