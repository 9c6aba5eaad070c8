# Between the wire's messages and the core's: decoding happens once, here, into types that can't be
# wrong.
quorate_module(node/codec
  SOURCES decode.cpp encode.cpp
  PUBLIC quorate::crypto_base quorate::proto_wire quorate::node_core
  PRIVATE quorate::crypto_frost quorate::proto_ceremony quorate::proto_layout quorate::proto_record)
