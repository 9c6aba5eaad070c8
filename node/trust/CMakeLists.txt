# What a node holds of revocation lists and trust bundles, and what it may sign of them.
quorate_module(node/trust
  SOURCES held_trust.cpp krl_and_crl.cpp list_index.cpp list_rows.cpp list_rules.cpp offered_batches.cpp rows.cpp sign.cpp
    take.cpp take_list.cpp verify.cpp
  PUBLIC quorate::crypto_base quorate::proto_revocation quorate::proto_statement quorate::node_errands quorate::node_store
         quorate::platform_sql
  PRIVATE quorate::crypto_ed25519 quorate::proto_ssh quorate::proto_layout)
