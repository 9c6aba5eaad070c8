# Performs what client/gateway/login says: browsers, the provider and the roots, on the server's loop.
quorate_module(client/gateway/login/driver
  SOURCES login_pages.cpp roots.cpp
  PUBLIC quorate::client_attest quorate::client_gateway_core quorate::client_gateway_login
         quorate::client_gateway_server quorate::proto_oidc_fetch
  PRIVATE quorate::client_home quorate::proto_statement quorate::proto_subject quorate::platform_text)
