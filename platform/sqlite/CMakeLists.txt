# SQLite, opened so that what was committed survives a power cut. Knows no table of anybody's.
quorate_module(platform/sqlite
  SOURCES database.cpp files.cpp generations.cpp
  PUBLIC quorate::crypto_base
  PRIVATE SQLite::SQLite3 quorate::platform_text)
