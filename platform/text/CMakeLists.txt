# Text as people's programs save it and send it on: marks, encodings, line ends, blanks; dates; and typos.
quorate_module(platform/text
  SOURCES calendar.cpp nearest.cpp saved.cpp utf8.cpp
  PUBLIC quorate::crypto_base)
