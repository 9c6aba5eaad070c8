quorate_test(platform_http_test
  SOURCES fields_test.cpp target_test.cpp
  LINK quorate::platform_http)
