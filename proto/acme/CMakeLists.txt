# What nodes, their probers and an ACME front end agree on: orders, probes, validation results, the evidence for a certificate,
# and requests to revoke one.
quorate_module(proto/acme
  SOURCES order.cpp evidence.cpp finalize.cpp origin.cpp revocation.cpp
  APART probe.cpp  # all that quorate-prober links
  PUBLIC quorate::crypto_base quorate::crypto_ed25519 quorate::proto_encoding quorate::proto_oidc quorate::proto_statement
         quorate::proto_x509
  PRIVATE quorate::platform_text quorate::proto_ledger)
