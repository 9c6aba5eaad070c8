# What a node or a gateway shows of itself: to people as a page, to Prometheus as numbers.
quorate_module(proto/status
  SOURCES overview.cpp
  COLD metrics.cpp page.cpp root_lifecycle.cpp
  PUBLIC quorate::platform_text quorate::proto_ceremony quorate::proto_wire quorate::proto_x509
  PRIVATE quorate::crypto_rsa quorate::proto_statement sodium)
