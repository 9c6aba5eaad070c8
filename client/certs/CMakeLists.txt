# Which certificates exist according to the nodes' ledgers, and which of them must be renewed.
quorate_module(client/certs
  SOURCES certificate.cpp inventory.cpp metrics.cpp
  PUBLIC quorate::client_trust quorate::platform_spill quorate::proto_revocation
  PRIVATE quorate::platform_text quorate::proto_request quorate::proto_ssh quorate::proto_x509)
