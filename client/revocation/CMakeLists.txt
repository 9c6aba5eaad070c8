# Revoking: gathers the lists, writes the next one, and counts who holds it.
quorate_module(client/revocation
  SOURCES holders.cpp known_lists.cpp list_exchange.cpp next_list.cpp revoking.cpp
  PUBLIC quorate::client_nodes quorate::proto_revocation
  PRIVATE quorate::client_handover nlohmann_json::nlohmann_json)
