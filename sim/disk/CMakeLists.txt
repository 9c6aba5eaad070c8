# A disk whose power fails: under SQLite as a file system of its own, and under plain files.
quorate_module(sim/disk
  SOURCES content.cpp cut.cpp disk.cpp vfs.cpp
  PUBLIC quorate::crypto_base quorate::node_store quorate::sim_world
  PRIVATE SQLite::SQLite3)
