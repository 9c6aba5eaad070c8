# Text as people write, save and send it: encodings, line ends, dates and typos; and TOML files, read strictly, so that
# every error names file, line and what was expected.
quorate_module(platform/text
  SOURCES address.cpp calendar.cpp duration.cpp read_json.cpp strings.cpp utf8.cpp
  COLD display.cpp metrics_writer.cpp settings.cpp  # also keeps toml++ out of the prober
  PUBLIC quorate::crypto_base nlohmann_json::nlohmann_json
  PRIVATE tomlplusplus::tomlplusplus)
