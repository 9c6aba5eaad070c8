quorate_test(platform_cli_test
  SOURCES completion_test.cpp man_page_test.cpp parse_test.cpp
  LINK quorate::platform_cli CLI11::CLI11)
