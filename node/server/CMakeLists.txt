# The node's door: accepts clients, keeps the limits of docs/reference/protocol.md ("Channel"), and hands each
# decoded ask to a Service. The only module of the node that knows sockets and threads; decides nothing.
quorate_module(node/server
  SOURCES batch_threads.cpp connection.cpp guests.cpp handshakes.cpp prober.cpp rsa_queue.cpp rude_service.cpp rudeness.cpp server.cpp stand_in.cpp worker.cpp
  PUBLIC quorate::crypto_base quorate::crypto_ed25519 quorate::proto_wire quorate::proto_channel
         quorate::node_refusal
         Boost::headers Threads::Threads
  PRIVATE quorate::platform_listener quorate::proto_layout quorate::proto_probe quorate::proto_statement)
