# Tells people what a policy means: its profiles, one person's rights, a decision, and how two differ.
quorate_module(node/policy/words
  SOURCES differences.cpp explain.cpp format.cpp initial_text.cpp rights.cpp warnings.cpp
  PUBLIC quorate::crypto_base quorate::node_policy quorate::proto_request
  PRIVATE quorate::proto_acme quorate::proto_details quorate::proto_subject quorate::proto_x509
          quorate::proto_layout quorate::proto_oidc quorate::proto_statement quorate::platform_settings
          quorate::platform_text nlohmann_json::nlohmann_json sodium)
