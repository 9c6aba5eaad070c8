# Runs in which the replicas of one node are killed and frozen, while their database's server fails over.
quorate_module(sim/replicas
  SOURCES clients.cpp connection.cpp faults.cpp instance.cpp oracle.cpp play.cpp site.cpp
  PUBLIC quorate::client_audit quorate::client_ceremony_leader quorate::crypto_base quorate::crypto_frost
         quorate::node_config quorate::node_core quorate::node_custody quorate::node_store quorate::platform_sql
         quorate::proto_ceremony quorate::proto_health quorate::proto_layout quorate::proto_record quorate::sim_actors quorate::sim_disk
         quorate::sim_hsm quorate::sim_node quorate::sim_world
  PRIVATE quorate::client_coordinator quorate::node_ledger quorate::node_replicas quorate::node_trust
          quorate::platform_sqlite quorate::proto_request quorate::proto_ssh
          quorate::proto_statement)
