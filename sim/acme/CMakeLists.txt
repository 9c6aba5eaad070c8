# Runs in which subscribers order and revoke by ACME, while a hostile front end attacks the nodes.
quorate_module(sim/acme
  SOURCES applicant.cpp front_end_host.cpp internet.cpp oracle.cpp play.cpp quorum.cpp scene.cpp thief.cpp
  PUBLIC quorate::client_acme_core quorate::proto_acme quorate::proto_probe quorate::sim_disk quorate::sim_hsm
         quorate::sim_node quorate::sim_world
  PRIVATE quorate::client_trust quorate::platform_text quorate::sim_actors nlohmann_json::nlohmann_json)
