# tests/platform/postgres runs database_test.cpp on the other driver.
quorate_test(platform_sql_test
  SOURCES database_test.cpp files_test.cpp on_sqlite.cpp
  LINK quorate::platform_sql)
