# A quorum on this machine, to try: makes the nodes' folders, starts their processes and stops them.
quorate_module(client/dev
  SOURCES gateway_policy.cpp local_quorum.cpp make.cpp make_acme.cpp node_file.cpp place.cpp port.cpp process.cpp
    services.cpp start.cpp
  PUBLIC quorate::crypto_base quorate::crypto_ed25519 quorate::client_home quorate::proto_ceremony quorate::platform_open_file
  PRIVATE quorate::platform_process quorate::client_driver Boost::headers nlohmann_json::nlohmann_json quorate::platform_text
          quorate::proto_oidc_fetch)
