# The process around a node's core: sockets, threads, clocks, signals, the status page and the operator's `on_waiting`
# program. Decides nothing.
quorate_module(node/server
  SOURCES batch_threads.cpp connection.cpp guests.cpp handshakes.cpp prober.cpp rsa_queue.cpp rude_service.cpp rudeness.cpp
          server.cpp stand_in.cpp worker.cpp
          acme_driver.cpp addresses.cpp card_file.cpp clocks.cpp database.cpp health_watch.cpp init.cpp keys.cpp notifying.cpp
          page_server.cpp ready_route.cpp recorder.cpp reloading.cpp rsa_signer.cpp run.cpp running_node.cpp system.cpp
          test_modes.cpp upkeep_driver.cpp waiting_folder.cpp
          event.cpp notifier.cpp run_program.cpp
          changes.cpp client_clocks.cpp fault_log.cpp status_page.cpp storage.cpp stranger_log.cpp
  PUBLIC quorate::crypto_base quorate::crypto_ed25519 quorate::node_config quorate::node_core quorate::node_custody
         quorate::node_ledger quorate::node_policy quorate::node_replication quorate::node_setup quorate::node_store
         quorate::platform_net quorate::platform_os quorate::platform_postgres quorate::platform_text quorate::proto_acme
         quorate::proto_ceremony quorate::proto_encoding quorate::proto_io quorate::proto_ledger quorate::proto_status
         quorate::proto_wire Boost::headers Threads::Threads
  PRIVATE quorate::crypto_rsa quorate::node_custody_pkcs11 quorate::platform_sql quorate::proto_statement quorate_version
          spdlog::spdlog nlohmann_json::nlohmann_json sodium)
