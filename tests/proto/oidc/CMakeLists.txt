quorate_test(proto_oidc_test
  SOURCES documents_test.cpp hostile_key_sets_test.cpp hostile_tokens_test.cpp providers_test.cpp
    rsa_padding_test.cpp verifier_test.cpp
  LINK quorate::proto_oidc quorate_test_provider_key)

quorate_test(client_login_test
  SOURCES device_flow_test.cpp offer_test.cpp
  LINK quorate::proto_oidc quorate::platform_http)

quorate_test(proto_jose_test
  SOURCES jose_test.cpp
  LINK quorate::proto_oidc quorate_test_provider_key)
