# Text as people's programs save it and send it on: marks, encodings, line ends, blanks; and dates in it.
quorate_module(platform/text
  SOURCES calendar.cpp saved.cpp
  PUBLIC quorate::crypto_base)
