# Keeps and sorts more than fits in memory, in temporary files that have no name.
quorate_module(platform/spill
  SOURCES scratch_file.cpp sorter.cpp
  PUBLIC quorate::crypto_base quorate::platform_open_file)
