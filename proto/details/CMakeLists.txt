# What a node tells of its files: who the caller is, digests of its policy, logins, and successors of roots.
quorate_module(proto/details
  SOURCES details.cpp
  PUBLIC quorate::crypto_base)
