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

# Two things that make the simulator faster and change no trace; it does without either. A sanitizer brings its own
# allocator. SQLite's archive is taken whole, so nothing is left for the shared library, in which calls are indirect.
set(for_speed "")
if(NOT CMAKE_CXX_FLAGS MATCHES "-fsanitize")
  find_library(QUORATE_TCMALLOC NAMES tcmalloc_minimal libtcmalloc_minimal.so.4)
  if(QUORATE_TCMALLOC)
    list(APPEND for_speed ${QUORATE_TCMALLOC})
  endif()
  cmake_path(REPLACE_FILENAME SQLite3_LIBRARY libsqlite3.a OUTPUT_VARIABLE sqlite_archive)
  set(CMAKE_REQUIRED_LIBRARIES "-Wl,--whole-archive,${sqlite_archive},--no-whole-archive")
  include(CheckCXXSourceCompiles)
  check_cxx_source_compiles("int main() {}" QUORATE_SQLITE_ARCHIVE_LINKS)
  if(QUORATE_SQLITE_ARCHIVE_LINKS)
    list(APPEND for_speed ${CMAKE_REQUIRED_LIBRARIES})
  endif()
  unset(CMAKE_REQUIRED_LIBRARIES)
endif()

quorate_program(quorate-sim ALSO_PLANTED SOURCES fast.cpp
  LINK ${for_speed} $<TARGET_OBJECTS:quorate_sim_group> $<TARGET_OBJECTS:quorate_sim_memory> quorate_sim_hashes quorate_sim_primes quorate::sim_cli)
quorate_program(quorate-sim-real ALSO_PLANTED SOURCES real.cpp
  LINK $<TARGET_OBJECTS:quorate_sim_memory> quorate_sim_hashes quorate_sim_primes quorate::sim_cli)
if(QUORATE_PLANTS_APART)  # tests run those of bin/planted/
  set_target_properties(quorate-sim quorate-sim-real PROPERTIES EXCLUDE_FROM_ALL ON)
endif()
