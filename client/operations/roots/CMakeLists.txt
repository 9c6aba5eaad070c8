# The life of a root: create, deal, import, certify, refresh, reshare, accept, replace, retire, and its status.
quorate_module(client/operations/roots
  SOURCES accept.cpp certify.cpp create.cpp dealer.cpp dealing.cpp hand_over.cpp import.cpp lead_ceremony.cpp
    open_ceremonies.cpp refresh.cpp replace_nodes.cpp reshare.cpp retire.cpp signers.cpp status.cpp succession.cpp survey.cpp
    terms.cpp trust_file.cpp
  PUBLIC quorate::client_key_file quorate::client_operations_certificates quorate::client_operations_releases
    quorate::client_operations_revocation quorate::platform_text
  PRIVATE quorate::client_handover quorate::proto_ssh_keygen)
