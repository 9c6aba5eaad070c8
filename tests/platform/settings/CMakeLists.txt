quorate_test(platform_settings_test
  SOURCES address_test.cpp settings_test.cpp
  LINK quorate::platform_settings)
