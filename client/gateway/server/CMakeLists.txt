# The gateway at work: threads around its core, and what keeps its knowledge fresh. Decides nothing.
quorate_module(client/gateway/server
  SOURCES gateway.cpp refresher.cpp
  PUBLIC quorate::crypto_base quorate::client_gateway_config quorate::client_gateway_core
         quorate::client_gateway_memory quorate::platform_web Boost::headers Threads::Threads
  PRIVATE quorate::platform_open_file quorate::proto_attestation quorate::proto_oidc_fetch quorate::proto_statement)
