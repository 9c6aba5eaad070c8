# Streams, virtual time, the queue of events, the trace.
quorate_module(sim/world
  SOURCES
    queue.cpp
    stream.cpp
    trace.cpp
  PUBLIC quorate::crypto_base sodium)
