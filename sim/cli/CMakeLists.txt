# The simulator's two programs: one code, linked once with the transparent group and once with the
# real one. quorate-sim --mode real runs the other.
quorate_module(sim/cli
  SOURCES
    availability.cpp
    hashes.cpp
    program.cpp
    progress.cpp
    replay.cpp
    run.cpp
    shrink.cpp
    story.cpp
    sweep.cpp
    telling.cpp
    traces.cpp
    mutants.cpp
    format.cpp
  PUBLIC quorate::sim_run
  PRIVATE quorate::client_home quorate::platform_command_line quorate::proto_layout quorate::proto_wire quorate::sim_adversary quorate::sim_availability quorate::sim_gateway quorate::sim_replay quorate::sim_report CLI11::CLI11 nlohmann_json::nlohmann_json
          quorate_version quorate::platform_text)
quorate_program(quorate-sim SOURCES fast.cpp
  LINK $<TARGET_OBJECTS:quorate_sim_group> $<TARGET_OBJECTS:quorate_sim_memory> quorate_sim_hashes quorate_sim_primes quorate::sim_cli)
quorate_program(quorate-sim-real SOURCES real.cpp
  LINK $<TARGET_OBJECTS:quorate_sim_memory> quorate_sim_hashes quorate_sim_primes quorate::sim_cli)
