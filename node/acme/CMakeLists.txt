# What a node does for an ACME order besides validating its statement: which probes it makes, what their responses prove, and
# whether evidence 5 holds.
quorate_module(node/acme
  SOURCES caa.cpp challenge_responses.cpp challenge_validation.cpp domain_control.cpp settings.cpp
  PUBLIC quorate::crypto_base quorate::platform_containers quorate::proto_acme quorate::proto_ceremony quorate::proto_ssh
         quorate::proto_wire quorate::proto_x509
  PRIVATE quorate::platform_text)
