# A token that misbehaves on demand, behind the interface that custody asks.
quorate_module(sim/hsm
  SOURCES token.cpp
  PUBLIC quorate::crypto_base quorate::node_custody quorate::sim_world
  PRIVATE sodium)

# Linked before the archive of node/custody, by sim/cli and tests alone.
add_library(quorate_sim_memory OBJECT plain_memory.cpp)
target_link_libraries(quorate_sim_memory PRIVATE quorate::node_custody sodium quorate_warnings)
