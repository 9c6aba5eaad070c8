# Policies as text: the sections that commands write, and how two policies differ. Only nodes evaluate them.
quorate_module(proto/policy
  COLD acme_policy.cpp gateway_policy.cpp login_policy.cpp sections.cpp successor_policy.cpp usual_policy.cpp
  PUBLIC quorate::crypto_base quorate::platform_text quorate::proto_attestation quorate::proto_changes quorate::proto_wire
  PRIVATE quorate::proto_encoding quorate::proto_oidc quorate::proto_ssh)
