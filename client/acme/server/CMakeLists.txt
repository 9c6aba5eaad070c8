# quorate-acme: sockets, threads and clocks around the ACME front end. Decides nothing.
quorate_module(client/acme/server
  SOURCES front_end.cpp home_refresher.cpp own_certificate.cpp quorum_links.cpp check.cpp commands.cpp init.cpp
  PUBLIC quorate::client_acme quorate::client_keys quorate::client_operations quorate::client_rpc quorate::client_status
         quorate::crypto_base quorate::platform_net quorate::proto_x509 Boost::headers
  PRIVATE quorate::client_ceremony quorate::client_home quorate::platform_cli quorate::platform_os quorate::platform_text
          quorate::proto_acme quorate::proto_encoding quorate::proto_io quorate::proto_policy quorate::proto_ssh quorate::proto_statement
          quorate::proto_wire quorate_version nlohmann_json::nlohmann_json sodium Threads::Threads spdlog::spdlog)

quorate_program(quorate-acme COLD
  SOURCES main.cpp
  FIRST ${QUORATE_SIGNING} client/signing client/rpc client/acme
  LINK quorate::client_acme_server quorate::platform_cli quorate_commit CLI11::CLI11 sodium)
