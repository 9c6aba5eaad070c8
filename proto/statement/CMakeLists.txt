# What people ask a root to sign: statements, the rules that no policy can change, the exact bytes that each becomes,
# and the evidence of who asks and who agrees.
quorate_module(proto/statement
  SOURCES access_payload.cpp batch.cpp build_krl.cpp bundle.cpp canonical_json.cpp describe.cpp dsse.cpp file.cpp
          json_document.cpp json_fields.cpp release.cpp revocation_list.cpp root_id.cpp rule.cpp ssh_certificate.cpp
          statement.cpp to_be_signed.cpp trust_root.cpp x509.cpp x509_chain.cpp
          approval.cpp judgement.cpp request.cpp
          entries.cpp list_signature.cpp
          identity.cpp template.cpp
  PUBLIC quorate::crypto_base quorate::crypto_ed25519 quorate::platform_text quorate::proto_encoding quorate::proto_release
         quorate::proto_ssh quorate::proto_x509 nlohmann_json::nlohmann_json
  PRIVATE PkgConfig::simdjson sodium)
