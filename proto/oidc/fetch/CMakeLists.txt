# Providers' documents, and tokens for codes, over one's own connections.
quorate_module(proto/oidc/fetch
  SOURCES code_exchange.cpp blocking_calls.cpp fetcher.cpp
  ALONE page.cpp  # a class of it holds one of the anonymous namespace, which g++ takes from the main file only
  PUBLIC quorate::crypto_base quorate::proto_oidc Threads::Threads
  PRIVATE CURL::libcurl sodium quorate::proto_layout quorate::platform_open_file)
