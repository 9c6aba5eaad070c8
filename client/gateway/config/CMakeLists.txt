# gateway.toml: what a gateway is called, whose word opens its door, which request asks for what.
quorate_module(client/gateway/config
  SOURCES config.cpp find_route.cpp read_route.cpp
  PUBLIC quorate::crypto_base quorate::proto_ssh quorate::proto_layout quorate::platform_settings
  PRIVATE quorate::platform_http quorate::platform_text)
