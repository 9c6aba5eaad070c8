# Sockets, threads and clocks around the ACME front end's core. Decides nothing.
quorate_module(client/acme/server
  SOURCES core_thread.cpp front_end.cpp home_keeper.cpp own_certificate.cpp quorum_links.cpp trial.cpp
  PUBLIC quorate::client_acme_config quorate::client_acme_core Boost::headers
  PRIVATE quorate::client_acme_status quorate::client_driver quorate::client_handover
    quorate::client_operations_certificates quorate::client_operations_trust quorate::platform_listener
    quorate::platform_open_file quorate::platform_web quorate::proto_acme quorate::proto_status_http
    quorate_version nlohmann_json::nlohmann_json sodium Threads::Threads)
