quorate_test(platform_text_test SOURCES nearest_test.cpp saved_test.cpp LINK quorate::platform_text)
