# Text as people write, save and send it: encodings, line ends, dates and typos; and TOML files, read strictly, so that
# every error names file, line and what was expected.
quorate_module(platform/text
  SOURCES calendar.cpp nearest.cpp saved.cpp utf8.cpp address.cpp
  COLD settings.cpp toml_text.cpp  # also keeps toml++ out of the prober
  PUBLIC quorate::crypto_base
  PRIVATE PkgConfig::tomlplusplus)
