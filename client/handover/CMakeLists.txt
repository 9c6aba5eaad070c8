# Carries what the old members of a root know to the members that wait after a reshare.
quorate_module(client/handover
  SOURCES carry.cpp trial.cpp
  PUBLIC quorate::client_nodes)
