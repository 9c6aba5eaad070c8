# A SQL database as its users see it, whichever driver is behind it. Knows no table of anybody's.
quorate_module(platform/sql
  SOURCES database.cpp files.cpp
  PUBLIC quorate::crypto_base)
