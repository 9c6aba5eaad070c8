# The oldest leaves of a ledger and their texts, in files beside the database.
quorate_module(node/archive
  SOURCES archive.cpp claims.cpp reading.cpp segment_file.cpp writers.cpp
  PUBLIC quorate::crypto_base quorate::proto_layout quorate::platform_sql quorate::node_store
  PRIVATE quorate::proto_record quorate::proto_statement)
