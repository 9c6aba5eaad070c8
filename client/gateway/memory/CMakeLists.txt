# What a gateway must not forget, in one SQLite file with full durability.
quorate_module(client/gateway/memory
  SOURCES memory.cpp
  PUBLIC quorate::crypto_base quorate::proto_attestation quorate::proto_layout quorate::platform_sql quorate::platform_sqlite)
