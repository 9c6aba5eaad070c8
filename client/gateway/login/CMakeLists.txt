# A browser user's way to a session: the trips to the identity provider, the pages, and the sessions, which
# are attestations. No sockets here; client/gateway/login/driver performs what this says.
quorate_module(client/gateway/login
  SOURCES cookie.cpp login_handler.cpp logins.cpp logins_table.cpp pages.cpp provider.cpp
    session_key.cpp sessions.cpp settings.cpp style.cpp
  PUBLIC quorate::client_login quorate::crypto_base quorate::platform_http quorate::proto_oidc quorate::platform_settings
         quorate::proto_subject
  PRIVATE quorate::crypto_ed25519 quorate::proto_statement nlohmann_json::nlohmann_json sodium quorate::platform_text
    quorate::proto_layout quorate::proto_ssh)
