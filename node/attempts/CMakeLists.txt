# How often somebody asked within a window of time, in memory that he can't grow.
quorate_module(node/attempts
  SOURCES attempts.cpp
  PUBLIC quorate::crypto_base)
