# The simulator's two programs: runs, swarms, sweeps, planted bugs, shrinking and replays. One code is linked once with
# the transparent group and once with the real one; quorate-sim --mode real runs the other.
quorate_module(sim/cli
  SOURCES availability.cpp hashes.cpp program.cpp commands.cpp replay.cpp run.cpp shrink.cpp format.cpp sweep.cpp mutants.cpp
  APART run/simulation.cpp run/chaos.cpp run/visits.cpp run/plan.cpp run/rsa_roots.cpp run/workloads.cpp
        run/shrink.cpp run/child.cpp run/mutants.cpp run/swarm.cpp run/sweep.cpp
  APART replay/replay.cpp
  PUBLIC quorate::client_audit quorate::client_ceremony quorate::crypto_base quorate::crypto_rsa quorate::node_core
         quorate::node_custody quorate::node_store quorate::proto_ceremony quorate::proto_encoding quorate::sim_scenarios
         quorate::sim_world
  PRIVATE quorate::client_home quorate::client_rpc quorate::client_signing quorate::crypto_ed25519 quorate::node_setup
          quorate::platform_cli quorate::platform_os quorate::platform_text quorate::proto_ledger quorate::proto_wire
          quorate::proto_x509 quorate::sim_availability CLI11::CLI11 nlohmann_json::nlohmann_json quorate_commit)

# Two things that make the simulator with planted bugs faster, and change no trace. The one that is installed has the
# system's libraries. A sanitizer brings its own allocator. SQLite's archive is taken whole, so nothing is left for the shared library, in which calls are indirect.
set(for_speed "")
if(QUORATE_PLANT AND NOT CMAKE_CXX_FLAGS MATCHES "-fsanitize")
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

quorate_program(quorate-sim SOURCES fast.cpp
  LINK ${for_speed} $<TARGET_OBJECTS:quorate_sim_group>
       $<TARGET_OBJECTS:quorate_sim_memory> quorate_sim_hashes quorate_sim_primes quorate::sim_cli)
quorate_program(quorate-sim-real SOURCES real.cpp
  LINK $<TARGET_OBJECTS:quorate_sim_memory> quorate_sim_hashes quorate_sim_primes quorate::sim_cli)
add_dependencies(quorate-sim quorate-sim-real)
