quorate_test(sim_replay_test
  SOURCES replay_test.cpp
  LINK quorate::client_recording quorate::node_recording quorate::sim_replay
       quorate::client_driver quorate::proto_wire quorate::sim_actors)
