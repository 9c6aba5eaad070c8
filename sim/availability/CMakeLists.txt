# What a quorum will survive, and how fast it is: scenario files, years of failures, requests through the real cores in
# them, the formulas beside, and the report.
quorate_module(sim/availability
  SOURCES analytic.cpp availability.cpp cores.cpp cuts.cpp draft.cpp duration.cpp incidents.cpp lessons.cpp measure.cpp quorum.cpp
          requests.cpp scenario.cpp shares.cpp story.cpp study.cpp timeline.cpp
          json.cpp page.cpp plot.cpp report_shares.cpp table.cpp
  ALONE text.cpp  # it has the same functions as page.cpp, for another reader
  PUBLIC quorate::crypto_base quorate::sim_world
  PRIVATE quorate::client_signing quorate::platform_text quorate::proto_ceremony nlohmann_json::nlohmann_json)
