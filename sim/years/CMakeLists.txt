# Runs in which a node prunes, erases, archives and migrates for years, while its clock and its disk go wrong.
quorate_module(sim/years
  SOURCES host.cpp life.cpp oracle.cpp play.cpp
  PUBLIC quorate::crypto_base quorate::crypto_frost quorate::node_config quorate::node_core quorate::node_custody quorate::node_ledger
         quorate::node_store quorate::proto_ceremony quorate::proto_record quorate::sim_actors quorate::sim_disk quorate::sim_hsm
         quorate::sim_world
  PRIVATE quorate::client_ceremony_leader quorate::node_migration quorate::proto_request quorate::proto_ssh quorate::proto_statement
          quorate::sim_node)
