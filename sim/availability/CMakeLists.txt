# What a quorum will survive, and how fast it is: scenario files, years of failures, requests through the real
# coordinator and the real cores in them, and the formulas beside.
quorate_module(sim/availability
  SOURCES analytic.cpp availability.cpp cores.cpp cuts.cpp duration.cpp incidents.cpp lessons.cpp measure.cpp quorum.cpp
    requests.cpp scenario.cpp shares.cpp story.cpp study.cpp timeline.cpp
  PUBLIC quorate::crypto_base quorate::sim_world
  PRIVATE quorate::client_ceremony_leader quorate::client_coordinator quorate::node_core quorate::platform_settings
    quorate::proto_signing quorate::platform_text quorate::sim_actors quorate::sim_disk quorate::sim_hsm quorate::sim_node)
