# Long computations that a core has done on another thread, and their results until it needs them.
quorate_module(node/errands
  SOURCES errands.cpp
  PUBLIC quorate::crypto_base)
