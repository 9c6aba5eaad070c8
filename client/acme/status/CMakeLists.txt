# What the ACME front end's status page and metrics say beside its quorums.
quorate_module(client/acme/status
  SOURCES extras.cpp
  PUBLIC quorate::client_acme_core quorate::proto_status
  PRIVATE quorate::platform_text)
