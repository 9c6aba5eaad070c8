# Weekly windows of local time, by the system's time zone data.
quorate_module(node/policy/hours
  SOURCES hours.cpp
  PUBLIC quorate::crypto_base
  PRIVATE date::date-tz quorate::platform_text)
