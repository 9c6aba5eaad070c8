# Makes a home: its identity, its key, its roster and its defaults, and the card that operators admit.
quorate_module(client/operations/join
  SOURCES join.cpp set_defaults.cpp ssh_key.cpp
  PUBLIC quorate::client_operations_base quorate::proto_card
  PRIVATE quorate::platform_process quorate::platform_text quorate::proto_ssh sodium)
