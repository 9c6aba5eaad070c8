# Whether an account controls a name: which probes a node makes, and what their answers prove.
quorate_module(node/validation
  SOURCES caa.cpp look.cpp proofs.cpp reach.cpp redirect.cpp settings.cpp
  PUBLIC quorate::crypto_base quorate::proto_acme quorate::proto_probe quorate::proto_ssh quorate::proto_x509
  PRIVATE quorate::platform_text)
