# A SQL database as its users see it, and SQLite behind that, opened so that what was committed survives a power cut.
# Knows no table of anybody's.
quorate_module(platform/sql
  SOURCES database.cpp files.cpp sqlite.cpp
  PUBLIC quorate::crypto_base
  PRIVATE quorate::platform_text SQLite::SQLite3)
