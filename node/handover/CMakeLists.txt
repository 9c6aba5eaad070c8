# What a member gives and takes after a reshare: the lists, bundles, names and retirements that bind a root.
quorate_module(node/handover
  SOURCES giving.cpp taking.cpp
  PUBLIC quorate::node_ceremony quorate::proto_ceremony
  PRIVATE quorate::proto_statement)
