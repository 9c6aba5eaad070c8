quorate_test(platform_postgres_test
  SOURCES password_test.cpp sql_text_test.cpp url_test.cpp
  LINK quorate::platform_postgres PkgConfig::libpq)

# Together, so that one server does for all.
quorate_test(platform_postgres_server_test TOGETHER LABELS heavy
  SOURCES ../sql/database_test.cpp connect_test.cpp lock_test.cpp on_postgres.cpp statement_test.cpp
  LINK quorate::platform_postgres quorate::platform_os quorate_test_postgres PkgConfig::libpq Threads::Threads)
