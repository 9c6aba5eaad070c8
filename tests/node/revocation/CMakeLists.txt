quorate_test(node_revocation_test
  SOURCES access_test.cpp additions_test.cpp batches_test.cpp bundles_test.cpp crl_test.cpp fixture.cpp krl_test.cpp
          lists_test.cpp program_test.cpp revoked_test.cpp rewritten_test.cpp
  LINK quorate::node_revocation quorate::node_store quorate::proto_statement quorate::proto_ssh quorate::proto_encoding
       quorate::crypto_ed25519)
add_dependencies(node_revocation_test quorate-node)
