quorate_test(client_cli_test
  SOURCES ../audit/ledger.cpp approve_test.cpp audit_test.cpp audit_words_test.cpp
    certificate_options_test.cpp command_line.cpp file_digest_test.cpp request_words_test.cpp
    revocable_things_test.cpp root_words_test.cpp run_test.cpp saved_request.cpp status_test.cpp token_test.cpp
    read_artifact_test.cpp several_files_test.cpp ssh_cert_test.cpp validity_test.cpp verify_test.cpp
  LINK quorate::client_cli quorate::proto_ssh_keygen quorate::proto_signing quorate_test_gateway_fixture)
