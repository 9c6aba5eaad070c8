# The client's side of sockets and time: connections to nodes, on which it performs the cores' actions and gathers
# attestations. Decides nothing.
quorate_module(client/rpc
  SOURCES description.cpp acme_calls.cpp answer.cpp catching_up.cpp single_calls.cpp connection.cpp leading.cpp
          node_connections.cpp roster_updater.cpp round.cpp show_request.cpp signing.cpp timer.cpp attest/gather.cpp
          attest/discovery.cpp attest/payload.cpp
  PUBLIC quorate::client_audit quorate::client_ceremony quorate::client_home quorate::client_signing quorate::crypto_base
         quorate::crypto_ed25519 quorate::proto_attestation quorate::proto_ceremony quorate::proto_encoding quorate::proto_io
         quorate::proto_statement quorate::proto_wire Boost::headers Threads::Threads
  PRIVATE quorate::platform_text quorate::proto_ledger nlohmann_json::nlohmann_json sodium quorate::platform_os)
