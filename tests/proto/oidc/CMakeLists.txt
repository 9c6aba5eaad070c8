quorate_test(proto_oidc_test
  SOURCES documents_test.cpp hostile_key_sets_test.cpp hostile_tokens_test.cpp providers_test.cpp rsa_padding_test.cpp
          id_token_verifier_test.cpp device_flow_test.cpp login_offer_test.cpp jose_test.cpp
  LINK quorate::proto_oidc quorate_test_provider_key quorate::platform_http)
