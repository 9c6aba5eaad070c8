# Why a node does not do what it was asked: the refusals that travel.
quorate_module(node/refusal
  SOURCES refusal.cpp
  PUBLIC quorate::crypto_base quorate::proto_layout)
