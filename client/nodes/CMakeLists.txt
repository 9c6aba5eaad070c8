# The questions that a command asks the nodes one after the other, whatever carries them.
quorate_module(client/nodes
  SOURCES nodes.cpp survey.cpp
  PUBLIC quorate::proto_attestation quorate::proto_ceremony
  PRIVATE quorate::proto_wire)
