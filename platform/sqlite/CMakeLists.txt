# SQLite, opened so that what was committed survives a power cut. Knows no table of anybody's.
quorate_module(platform/sqlite
  SOURCES generations.cpp sqlite.cpp
  PUBLIC quorate::crypto_base quorate::platform_sql
  PRIVATE SQLite::SQLite3 quorate::platform_text)
