# Who takes part in a simulation: nodes and clients around the real cores, and who plays false.
quorate_module(sim/actors
  SOURCES
    catching_up.cpp
    client_host.cpp
    jobs.cpp
    new_database.cpp
    node_host.cpp
    person.cpp
    round.cpp
    setting.cpp
  PUBLIC quorate::crypto_base quorate::crypto_ed25519 quorate::crypto_frost quorate::proto_wire
         quorate::proto_ceremony quorate::proto_request quorate::proto_statement
         quorate::node_core quorate::node_config quorate::node_custody quorate::node_store
         quorate::node_policy quorate::client_coordinator quorate::client_ceremony_leader quorate::client_epochs
         quorate::sim_world quorate::sim_net quorate::sim_disk quorate::sim_hsm quorate::sim_node
  PRIVATE quorate::node_codec quorate::node_trust quorate::client_driver quorate::proto_ssh
          quorate::proto_layout quorate::proto_signing sodium)
