quorate_test(proto_statement_test
  SOURCES batch_test.cpp bundle_test.cpp canonical_json_test.cpp compose_test.cpp describe_test.cpp json_document_test.cpp
          payload_test.cpp refused_test.cpp release_test.cpp rule_test.cpp statement_test.cpp statement_vectors_test.cpp
          x509_names_test.cpp x509_test.cpp entries_test.cpp approval_test.cpp judgement_test.cpp request_test.cpp
          request_vectors_test.cpp integrations_test.cpp
  LINK quorate::proto_statement OpenSSL::Crypto simdjson::simdjson)
