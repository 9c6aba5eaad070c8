# Files that people write, read strictly: every error names file, line and what was expected there.
quorate_module(platform/settings
  SOURCES address.cpp settings.cpp toml_text.cpp
  PUBLIC quorate::crypto_base
  PRIVATE quorate::platform_text PkgConfig::tomlplusplus)
