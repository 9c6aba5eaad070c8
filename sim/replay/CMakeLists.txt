# Recordings, run again on today's code. With the real group only: the points in a recording are
# real.
quorate_module(sim/replay
  SOURCES client_replay.cpp node_replay.cpp replay.cpp stand_in.cpp
  PUBLIC quorate::crypto_base quorate::proto_recording
  PRIVATE quorate::client_recording quorate::crypto_ed25519 quorate::crypto_frost
          quorate::node_config quorate::node_core quorate::node_custody quorate::node_codec quorate::node_folder
          quorate::node_policy quorate::node_recording quorate::node_store quorate::proto_ceremony
          quorate::proto_record quorate::proto_wire quorate::sim_node quorate::sim_world)
