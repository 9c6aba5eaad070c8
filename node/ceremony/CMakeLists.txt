# A node's part in the life of its roots: from an administrators' proposal to shares that sign, and
# to their end.
quorate_module(node/ceremony
  SOURCES activation.cpp admission.cpp arithmetic.cpp ceremonies.cpp consent.cpp dealing.cpp ending.cpp held_root.cpp
          opening.cpp replicas.cpp retiring.cpp rsa_receiving.cpp shares.cpp token_keys.cpp waiting.cpp
  PUBLIC quorate::crypto_base quorate::crypto_ed25519 quorate::proto_ceremony quorate::node_config
         quorate::node_custody quorate::node_errands quorate::node_journal quorate::node_refusal quorate::node_store
         quorate::node_trust
  PRIVATE quorate::crypto_dkg quorate::platform_sql quorate::proto_ssh quorate::proto_layout quorate::proto_record)
