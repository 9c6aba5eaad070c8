# Runs in which people are revoked, names released and roots retired, while the roots change their members.
quorate_module(sim/revocation
  SOURCES command.cpp keeper.cpp operators.cpp oracle.cpp probe.cpp quorum.cpp requests.cpp scenes.cpp settling.cpp
    swept.cpp
  PUBLIC quorate::client_ceremony_leader quorate::client_driver quorate::client_revocation quorate::sim_actors
         quorate::sim_disk quorate::sim_hsm quorate::sim_node quorate::sim_world
  PRIVATE quorate::client_handover quorate::client_trust quorate::node_codec quorate::proto_request
          quorate::proto_statement quorate::proto_wire)
