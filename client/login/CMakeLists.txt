# Logging in at an identity provider, as texts: the code flow, the device flow, and which provider the nodes offer.
quorate_module(client/login
  SOURCES code_flow.cpp device_flow.cpp form.cpp offer.cpp
  PUBLIC quorate::crypto_base quorate::proto_details
  PRIVATE quorate::platform_http quorate::platform_text quorate::proto_jose quorate::proto_oidc quorate::proto_request
          quorate::proto_subject nlohmann_json::nlohmann_json sodium)
