# A node's part in the lifecycle of its roots: from an administrators' proposal to shares that sign, through hand-overs, to
# their end.
quorate_module(node/ceremony
  SOURCES activation.cpp admission.cpp ceremonies.cpp context.cpp dealing.cpp handovers.cpp held_root.cpp opening.cpp retiring.cpp
          shares.cpp
  PUBLIC quorate::crypto_ed25519 quorate::node_config quorate::node_custody quorate::node_ledger quorate::node_revocation
         quorate::node_store quorate::platform_containers quorate::proto_ceremony quorate::proto_changes quorate::proto_wire
  PRIVATE quorate::crypto_base quorate::platform_sql quorate::proto_encoding quorate::proto_ssh quorate::proto_statement
          quorate::proto_x509)
