# Finds, approves, declines and finishes requests that were saved or wait at the nodes.
quorate_module(client/operations/requests
  SOURCES approve.cpp complete.cpp waiting.cpp
  PUBLIC quorate::client_operations_releases quorate::client_operations_revocation quorate::client_operations_roots
  PRIVATE quorate::platform_text quorate::proto_ssh_keygen)
