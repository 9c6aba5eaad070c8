# What programs need of the operating system: files that are read with a limit, written durably and locked, other
# programs, the clocks, and the heap. All that differs between Linux and macOS is here.
quorate_module(platform/os
  SOURCES durable.cpp heap.cpp open_file.cpp process.cpp process_info.cpp this_process.cpp
  PUBLIC quorate::crypto_base
  PRIVATE quorate::platform_text)
