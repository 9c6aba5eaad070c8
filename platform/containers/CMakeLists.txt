# Containers with a bound on their memory: for more than fits, for counts within a window of time, and for the results
# of background jobs.
quorate_module(platform/containers
  SOURCES background_jobs.cpp external_sort.cpp rate_limiter.cpp
  PUBLIC quorate::crypto_base quorate::platform_os)
