# Reports of availability: tables for a terminal, JSON, one HTML page with its plots.
quorate_module(sim/report
  SOURCES json.cpp page.cpp plot.cpp shares.cpp table.cpp
  ALONE text.cpp  # it has the same functions as page.cpp, for another reader
  PUBLIC quorate::crypto_base quorate::sim_availability
  PRIVATE nlohmann_json::nlohmann_json quorate::platform_text)
