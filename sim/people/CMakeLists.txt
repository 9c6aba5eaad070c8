# Runs in which operators admit and dismiss people, requests wait for approvals, guests log in and nodes move.
quorate_module(sim/people
  SOURCES clients.cpp forger.cpp oracle.cpp play.cpp quorum.cpp
  PUBLIC quorate::client_home quorate::client_letters quorate::proto_card quorate::proto_ceremony quorate::proto_details
         quorate::sim_actors quorate::sim_disk quorate::sim_hsm quorate::sim_node quorate::sim_world
  PRIVATE quorate::client_login quorate::client_roster quorate::node_folder quorate::proto_request quorate::proto_ssh
          quorate::proto_statement)
