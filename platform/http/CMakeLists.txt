# HTTP messages without a socket: what a request says, read in one way only.
quorate_module(platform/http
  SOURCES message.cpp
  PUBLIC quorate::crypto_base
  PRIVATE quorate::platform_text)
