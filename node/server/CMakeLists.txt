# The process around a node's core: sockets, threads, clocks, signals, the status page and the operator's `on_waiting`
# program. Decides nothing.
quorate_module(node/server
  SOURCES worker.cpp server.cpp handshakes.cpp acme_driver.cpp rsa_queue.cpp test_modes.cpp rudeness.cpp
          health_watch.cpp init.cpp directory.cpp database.cpp running_node.cpp page_server.cpp
          recorder.cpp run.cpp maintenance_driver.cpp waiting_folder.cpp notifier.cpp log_messages.cpp status_page.cpp
  PUBLIC quorate::crypto_base quorate::crypto_ed25519 quorate::node_config quorate::node_core quorate::node_custody
         quorate::node_ledger quorate::node_policy quorate::node_replication quorate::node_setup quorate::node_store
         quorate::platform_net quorate::platform_os quorate::platform_postgres quorate::platform_text quorate::proto_acme
         quorate::proto_ceremony quorate::proto_encoding quorate::proto_io quorate::proto_ledger quorate::proto_status
         quorate::proto_wire Boost::headers Threads::Threads
  PRIVATE quorate::crypto_rsa quorate::node_custody_pkcs11 quorate::platform_sql quorate::proto_statement quorate_version
          spdlog::spdlog nlohmann_json::nlohmann_json sodium)
