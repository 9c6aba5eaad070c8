# quorate-node: the process around the core. Clocks, signals, files and the socket are at home here,
# and nothing is decided.
quorate_module(node/program
  SOURCES acme_driver.cpp addresses.cpp clocks.cpp health_watch.cpp init.cpp keys.cpp page_server.cpp policy_files.cpp recorder.cpp rsa_signer.cpp run.cpp system.cpp test_modes.cpp waiting_folder.cpp
  PUBLIC quorate::crypto_base quorate::crypto_ed25519 quorate::node_config quorate::node_core quorate::node_custody
         quorate::node_recording quorate::node_server quorate::node_store quorate::node_status quorate::proto_recording
         quorate::platform_open_file quorate::platform_settings
  PRIVATE quorate::node_custody_file quorate::node_custody_pkcs11
          quorate::node_codec quorate::proto_oidc_fetch quorate::platform_listener quorate::proto_status_http quorate::proto_wire quorate_version spdlog::spdlog nlohmann_json::nlohmann_json
          sodium Boost::headers Threads::Threads quorate::proto_layout)
