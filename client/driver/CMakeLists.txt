# The client's side of sockets and time: connections to nodes, and the cores' actions performed on
# them. Decides nothing; the cores do.
quorate_module(client/driver
  SOURCES access_terms.cpp acme_asks.cpp answer.cpp catching_up.cpp certificates.cpp connected_nodes.cpp connection.cpp description.cpp holdings.cpp leading.cpp
    inbox_asks.cpp link.cpp node_connections.cpp roster_keeper.cpp
    round.cpp showing.cpp signing.cpp timer.cpp updating_roots.cpp visit.cpp
  PUBLIC quorate::crypto_base quorate::crypto_ed25519 quorate::crypto_frost quorate::proto_attestation quorate::proto_wire
         quorate::proto_channel quorate::proto_ceremony quorate::client_home quorate::client_nodes
         quorate::proto_layout quorate::proto_record quorate::client_audit quorate::client_coordinator quorate::client_recording
         quorate::client_ceremony_leader quorate::client_epochs quorate::client_roster quorate::proto_card
         quorate::proto_details quorate::proto_inbox Boost::headers Threads::Threads
  PRIVATE quorate::platform_text quorate::proto_statement nlohmann_json::nlohmann_json sodium)
