# Decides what a roster takes from the nodes' cards, as far as proven epoch records vouch for them.
quorate_module(client/roster
  SOURCES follow.cpp hand_out.cpp
  PUBLIC quorate::client_home quorate::proto_card quorate::proto_ceremony)
