# quorate-gateway: sockets, threads and clocks around the gateway, its set-up, its status page, and the command that sshd calls.
# Decides nothing.
quorate_module(client/gateway/server
  SOURCES gateway.cpp refresher.cpp sshd.cpp status_page.cpp run.cpp login_pages.cpp roots.cpp
  COLD acting_user.cpp grants.cpp init/files.cpp init/init.cpp
  PUBLIC quorate::client_gateway quorate::client_home quorate::client_rpc quorate::crypto_base quorate::platform_net
         quorate::platform_text quorate::proto_io quorate::proto_status quorate::client_operations quorate::proto_policy
         Boost::headers Threads::Threads
  PRIVATE quorate::client_status quorate::platform_cli quorate::platform_os quorate::proto_attestation quorate::proto_ssh
          quorate::proto_statement quorate_version sodium spdlog::spdlog nlohmann_json::nlohmann_json)

# `init` fills in the very examples that the tests run.
set(proxy_examples "")
foreach(example caddy/Caddyfile envoy/quorate.yaml haproxy-gateway/quorate.cfg ingress-nginx/quorate.yaml nginx/quorate.conf
                traefik/quorate.toml)
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/deploy/${example})
  file(READ ${PROJECT_SOURCE_DIR}/deploy/${example} text)
  string(REGEX REPLACE "(-gateway)?/.*" "" proxy ${example})
  cmake_path(GET example EXTENSION extension)
  string(APPEND proxy_examples "ProxyExample{\"${proxy}\", \"${extension}\", R\"example(${text})example\"},\n")
endforeach()
configure_file(init/examples.h.in ${CMAKE_CURRENT_BINARY_DIR}/made/proxy_examples.h @ONLY)
target_include_directories(quorate_client_gateway_server_cold PRIVATE ${CMAKE_CURRENT_BINARY_DIR}/made)

quorate_program(quorate-gateway COLD
  SOURCES main.cpp
  FIRST ${QUORATE_SIGNING} proto/attestation platform/http platform/net client/gateway client/gateway/server
  LINK quorate::client_gateway_server quorate::platform_cli quorate_commit CLI11::CLI11 sodium)
