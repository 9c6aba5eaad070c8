# What a quorum will survive, and how fast it is: scenario files, years of failures, requests through the real cores in
# them, the formulas beside, and the report.
quorate_module(sim/availability
  SOURCES analytic.cpp availability.cpp requests.cpp scenario.cpp lessons.cpp study.cpp timeline.cpp shares.cpp report.cpp
          page.cpp
  ALONE text.cpp  # it has the same functions as, for another reader
  PUBLIC quorate::crypto_base quorate::sim_world
  PRIVATE quorate::client_signing quorate::platform_text quorate::proto_ceremony nlohmann_json::nlohmann_json)
