# Revokes and renews: the revocation list, and the KRL and CRLs that are made from it.
quorate_module(client/operations/revocation
  SOURCES carried_revocations.cpp krl.cpp list_certificates.cpp list_keeper.cpp renew_crls.cpp revocation_entries.cpp
    revocation_order.cpp revocation_root.cpp revocation_targets.cpp revoke.cpp revoked_in_ledgers.cpp
    subscriber_requests.cpp
  PUBLIC quorate::client_certs quorate::client_operations_audit quorate::client_operations_trust
  PRIVATE quorate::proto_file_type quorate::client_dev quorate::client_operations_certificates quorate::platform_text quorate::proto_ssh_keygen
          quorate::proto_oidc_fetch)
