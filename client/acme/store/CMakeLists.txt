# What the front end must not forget: accounts, orders, certificates, revocation requests, invitations.
quorate_module(client/acme/store
  SOURCES accounts.cpp certificates.cpp invitations.cpp orders.cpp store.cpp
  PUBLIC quorate::crypto_base quorate::platform_sql quorate::platform_sqlite
  PRIVATE quorate::client_home quorate::platform_open_file quorate::proto_layout sodium)
