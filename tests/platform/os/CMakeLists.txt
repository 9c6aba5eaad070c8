quorate_test(platform_os_test
  SOURCES spawning_test.cpp
  LINK quorate::platform_os)
