# Revokes and renews: the revocation list, and the KRL and CRLs that are made from it.
quorate_module(client/operations/revocation
  SOURCES carried_revocations.cpp make_lists.cpp revocation_root.cpp
  PUBLIC quorate::client_operations_audit quorate::client_operations_trust)
