quorate_test(proto_statement_test
  SOURCES batch_test.cpp bundle_test.cpp canonical_json_test.cpp compose_test.cpp describe_test.cpp json_document_test.cpp payload_test.cpp
          refused_test.cpp release_test.cpp rule_test.cpp statement_test.cpp statement_vectors_test.cpp x509_names_test.cpp x509_test.cpp
          ../revocation/entries_test.cpp
  LINK quorate::proto_statement quorate::proto_revocation OpenSSL::Crypto PkgConfig::simdjson)
