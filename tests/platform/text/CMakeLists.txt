quorate_test(platform_text_test
  SOURCES read_json_test.cpp metrics_writer_test.cpp nearest_test.cpp saved_test.cpp address_test.cpp settings_test.cpp
  LINK quorate::platform_text)
