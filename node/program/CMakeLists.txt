# quorate-node: the process around the core. Clocks, signals, files and the socket are at home here,
# and nothing is decided.
quorate_module(node/program
  SOURCES acme_driver.cpp addresses.cpp card_file.cpp clocks.cpp database.cpp health_watch.cpp init.cpp keys.cpp notifying.cpp page_server.cpp ready_route.cpp recorder.cpp reloading.cpp rsa_signer.cpp run.cpp running_node.cpp system.cpp test_modes.cpp upkeep_driver.cpp waiting_folder.cpp
  PUBLIC quorate::crypto_base quorate::crypto_ed25519 quorate::node_config quorate::node_core quorate::node_custody quorate::node_errands
         quorate::node_recording quorate::node_server quorate::node_store quorate::node_status quorate::proto_recording
         quorate::platform_open_file quorate::platform_settings
         quorate::node_replicas quorate::platform_postgres quorate::platform_sql quorate::platform_web quorate::proto_health quorate::proto_status_http
         quorate::node_folder quorate::node_notify quorate::node_setup quorate::node_policy quorate::platform_text quorate::proto_card quorate::proto_ceremony quorate::proto_inbox quorate::proto_status
  PRIVATE quorate::node_custody_file quorate::node_custody_pkcs11 quorate::platform_process
          quorate::node_cards quorate::node_codec quorate::node_ledger quorate::proto_oidc_fetch quorate::platform_listener quorate::platform_sqlite quorate::proto_record quorate::proto_wire quorate_version spdlog::spdlog nlohmann_json::nlohmann_json
          sodium Boost::headers Threads::Threads quorate::proto_layout)
