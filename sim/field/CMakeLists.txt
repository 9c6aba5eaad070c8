# Integers modulo 2^61 - 1: what the transparent group is made of, and what the oracle calculates in.
quorate_module(sim/field
  SOURCES residue.cpp
  PUBLIC quorate::crypto_base)
