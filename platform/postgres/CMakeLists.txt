# PostgreSQL through libpq, as a database that several processes share. Knows no table of anybody's.
quorate_module(platform/postgres
  SOURCES connection.cpp driver.cpp rows.cpp statement.cpp url.cpp
  PUBLIC quorate::crypto_base quorate::platform_sql
  PRIVATE quorate::platform_os quorate::platform_text PkgConfig::libpq OpenSSL::Crypto Threads::Threads sodium)
