# What a node reports of its own health: why it refuses, and when its lists and its bundle end.
quorate_module(proto/health
  SOURCES health.cpp
  PUBLIC quorate::crypto_base)
