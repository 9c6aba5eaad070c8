# Containers with a bound on their memory: for more than fits, for counts within a window of time, and for the results
# of background jobs.
quorate_module(platform/containers
  SOURCES scratch_file.cpp sorter.cpp
          attempts.cpp
          errands.cpp
  PUBLIC quorate::crypto_base quorate::platform_os)
