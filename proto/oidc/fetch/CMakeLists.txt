# Providers' documents, and tokens for codes, over one's own connections.
quorate_module(proto/oidc/fetch
  SOURCES code_exchange.cpp blocking_calls.cpp fetcher.cpp page.cpp
  PUBLIC quorate::crypto_base quorate::proto_oidc Threads::Threads
  PRIVATE CURL::libcurl sodium quorate::proto_layout quorate::platform_open_file)
