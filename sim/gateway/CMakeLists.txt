# A gateway that wants several roots to vouch, its callers, and a second, slow evaluator that tests use too: so this module looks neither into nodes nor into clients.
quorate_module(sim/gateway
  SOURCES callers.cpp gateway.cpp slow_gateway.cpp tricks.cpp
  PUBLIC quorate::crypto_base quorate::crypto_ed25519 quorate::proto_attestation quorate::proto_statement
         quorate::sim_world nlohmann_json::nlohmann_json
  PRIVATE OpenSSL::Crypto)
