# Approves a saved request, or sends it and finishes what it was made for.
quorate_module(client/operations/requests
  SOURCES approve.cpp complete.cpp
  PUBLIC quorate::client_operations_releases quorate::client_operations_revocation quorate::client_operations_roots
  PRIVATE quorate::proto_ssh_keygen)
