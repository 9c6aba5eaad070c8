# The status page and the metrics of a node or a gateway, over HTTP.
quorate_module(proto/status/http
  SOURCES endpoint.cpp
  PUBLIC quorate::proto_status quorate::platform_web)
