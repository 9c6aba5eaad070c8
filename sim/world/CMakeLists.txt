# The simulated world: virtual time, random streams and the trace; networks, disks and tokens that fail; and nodes and
# clients around the real cores.
quorate_module(sim/world
  SOURCES queue.cpp stream.cpp network.cpp disk.cpp vfs.cpp token.cpp client_host.cpp setting.cpp process.cpp client_jobs.cpp
          node_host.cpp
  PUBLIC quorate::client_ceremony quorate::client_signing quorate::crypto_base quorate::crypto_ed25519 quorate::node_core
         quorate::node_custody quorate::platform_sql quorate::proto_statement quorate::proto_wire sodium
  PRIVATE quorate::client_rpc quorate::node_revocation quorate::node_store quorate::proto_ssh SQLite::SQLite3)

# Linked before the archive of node/custody, by sim/cli and tests alone.
add_library(quorate_sim_memory OBJECT plain_memory.cpp)
target_link_libraries(quorate_sim_memory PRIVATE quorate::node_custody sodium quorate_warnings)
