# What a node reports of its own health: why it refuses, when its lists and its bundle end, and its replicas.
quorate_module(proto/health
  SOURCES health.cpp replicas.cpp
  PUBLIC quorate::crypto_base
  PRIVATE quorate::proto_layout)
