# The status page and the metrics of a node or a gateway, over HTTP.
quorate_room(proto/status/http
  SOURCES endpoint.cpp
  PUBLIC quorate::proto_status quorate::platform_web)
