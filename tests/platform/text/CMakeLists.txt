quorate_test(platform_text_test SOURCES saved_test.cpp LINK quorate::platform_text)
