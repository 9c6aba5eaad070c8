quorate_test(platform_os_test
  SOURCES process_info_test.cpp spawning_test.cpp
  LINK quorate::platform_os)
