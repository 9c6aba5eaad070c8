# quorate-gateway: sockets, threads and clocks around the gateway, its status page, and the command that sshd calls.
# Decides nothing.
quorate_module(client/gateway/server
  SOURCES gateway.cpp refresher.cpp sshd.cpp status_page.cpp run.cpp login_pages.cpp roots.cpp
  PUBLIC quorate::client_gateway quorate::client_home quorate::client_rpc quorate::crypto_base quorate::platform_net
         quorate::platform_text quorate::proto_io quorate::proto_status Boost::headers Threads::Threads
  PRIVATE quorate::client_status quorate::platform_cli quorate::platform_os quorate::proto_attestation quorate::proto_ssh
          quorate::proto_statement quorate_version sodium spdlog::spdlog)

quorate_program(quorate-gateway COLD
  SOURCES main.cpp
  FIRST ${QUORATE_SIGNING} proto/attestation platform/http platform/net client/gateway client/gateway/server
  LINK quorate::client_gateway_server quorate::platform_cli quorate_commit CLI11::CLI11 sodium)
