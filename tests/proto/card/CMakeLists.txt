quorate_test(proto_card_test
  SOURCES card_test.cpp
  LINK quorate::proto_card quorate::platform_settings)
