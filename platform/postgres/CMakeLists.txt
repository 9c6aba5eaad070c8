# PostgreSQL through libpq, as a database that several processes share. Knows no table of anybody's.
quorate_module(platform/postgres
  SOURCES connection.cpp driver.cpp libpq.cpp rows.cpp statement.cpp url.cpp
  PUBLIC quorate::crypto_base quorate::platform_sql
  PRIVATE quorate::platform_os quorate::platform_text OpenSSL::Crypto Threads::Threads ${CMAKE_DL_LIBS} sodium)
# Only its headers: libpq.cpp loads the library.
target_include_directories(quorate_platform_postgres SYSTEM PRIVATE ${libpq_INCLUDE_DIRS})
