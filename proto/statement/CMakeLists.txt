# What people ask a root to sign: statements, the rules that no policy can change, the exact bytes that each becomes,
# and the evidence of who asks and who agrees.
quorate_module(proto/statement
  SOURCES access_payload.cpp build_krl.cpp canonical_json.cpp change.cpp cosign.cpp evidence.cpp file.cpp json_reader.cpp release.cpp
          request.cpp revocation_entries.cpp revocation_list.cpp root_id.cpp threshold_rule.cpp ssh_certificate.cpp statement.cpp template.cpp
          trust_bundle.cpp x509.cpp
  PUBLIC quorate::crypto_base quorate::crypto_ed25519 quorate::platform_text quorate::proto_encoding quorate::proto_release
         quorate::proto_ssh quorate::proto_x509 nlohmann_json::nlohmann_json
  PRIVATE simdjson::simdjson sodium)
