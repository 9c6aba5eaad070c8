quorate_test(proto_attestation_test
  SOURCES attacks_test.cpp count_attacks.cpp dsse_interop_test.cpp envelope_attacks.cpp envelope_test.cpp fido_test.cpp
          fuzz_target_test.cpp ../../fuzz/attestation_fuzz.cpp held_lists_test.cpp lint_test.cpp list_delivery_test.cpp
          policy_test.cpp purpose_attacks.cpp signature_attacks.cpp slow_gateway_test.cpp statement_attacks.cpp time_attacks.cpp
          trust_chain_test.cpp url_base64_test.cpp certificate_test.cpp dpop_test.cpp ssh_challenge_test.cpp
  LINK quorate::proto_attestation quorate_test_slow_gateway quorate::crypto_frost quorate::proto_ssh
       quorate_test_provider_key OpenSSL::Crypto)
