# Files and processes of the operating system: an open file that is closed once and read with a limit, another program,
# and this one's heap.
quorate_module(platform/os
  SOURCES heap.cpp open_file.cpp process.cpp
  PUBLIC quorate::crypto_base
  PRIVATE quorate::platform_text)
