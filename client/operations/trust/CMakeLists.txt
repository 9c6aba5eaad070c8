# Makes trust bundles, and exchanges bundles and revocation lists with nodes and trust folders.
quorate_module(client/operations/trust
  SOURCES follow_trust.cpp home_lists.cpp propose_bundle.cpp renew_bundle.cpp trust_sync.cpp
  PUBLIC quorate::client_operations_signing quorate::client_trust quorate::proto_attestation
  PRIVATE quorate::platform_text quorate::proto_ssh_keygen)
