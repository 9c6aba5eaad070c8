# What programs need of the operating system: files that are read with a limit, written durably and locked, other
# programs, the clocks, and the heap.
quorate_module(platform/os
  SOURCES durable.cpp heap.cpp open_file.cpp process.cpp
  PUBLIC quorate::crypto_base
  PRIVATE quorate::platform_text)
