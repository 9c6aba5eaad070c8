# A gateway's status page and its metrics, with the quorums that it was told of.
quorate_module(client/gateway/status
  SOURCES quorums.cpp status_page.cpp
  PUBLIC quorate::crypto_base quorate::client_home quorate::client_gateway_core quorate::client_gateway_server
         quorate::platform_settings quorate::proto_status quorate::proto_status_http Threads::Threads
  PRIVATE quorate::client_driver quorate::client_status quorate::platform_text quorate_version sodium)
