# acme.toml: where the front end listens, which roots it asks, and what subscribers may order.
quorate_module(client/acme/config
  SOURCES config.cpp
  PUBLIC quorate::crypto_base quorate::platform_settings
  PRIVATE quorate::platform_text quorate::proto_layout quorate::proto_x509)
