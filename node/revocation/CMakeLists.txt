# What a node holds of revocation lists and trust bundles, and what it may sign of them.
quorate_module(node/revocation
  SOURCES bundles.cpp trust_store.cpp krl_and_crl.cpp list_index.cpp lists.cpp rows.cpp verify.cpp
  PUBLIC quorate::crypto_base quorate::platform_containers quorate::platform_sql quorate::proto_statement
  PRIVATE quorate::node_store quorate::proto_encoding quorate::proto_ssh)
