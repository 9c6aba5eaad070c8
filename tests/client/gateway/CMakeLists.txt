quorate_test(client_gateway_test
  SOURCES config_test.cpp routes_test.cpp challenges_test.cpp endpoints_test.cpp proofs_test.cpp ssh_login_test.cpp
          trust_test.cpp login/attacks_test.cpp login/code_flow_test.cpp login/login_handler_test.cpp login/limits_test.cpp
          login/sessions_test.cpp login/settings_test.cpp login/login_fixture.cpp memory_test.cpp
  LINK quorate::client_gateway quorate::proto_attestation quorate::proto_ssh quorate::proto_statement
       quorate_test_gateway_fixture quorate::crypto_ed25519 quorate_test_provider_key SQLite::SQLite3)
