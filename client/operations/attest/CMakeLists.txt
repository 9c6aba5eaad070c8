# Gathers attestations for a gateway, and judges them as a gateway would.
quorate_module(client/operations/attest
  SOURCES access_policy.cpp attest.cpp outcomes.cpp verify_attestations.cpp voucher.cpp
  PUBLIC quorate::client_attest quorate::client_operations_trust
  PRIVATE quorate::platform_text quorate::proto_attestation_possession quorate::proto_ssh_keygen)
