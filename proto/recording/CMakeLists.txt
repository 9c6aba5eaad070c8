# Recordings: what went into a core, in a file that is whole up to where its writer died.
quorate_module(proto/recording
  SOURCES reader.cpp writer.cpp
  PUBLIC quorate::crypto_base
  PRIVATE quorate::proto_layout)
