# Who asked: the names under which a requester can be revoked, and a policy's people as a ledger records them.
quorate_module(proto/requester
  SOURCES names.cpp people_parts.cpp recorded_people.cpp
  PUBLIC quorate::crypto_base quorate::proto_ledger quorate::proto_oidc quorate::proto_statement
  PRIVATE quorate::platform_text quorate::proto_acme quorate::proto_ssh nlohmann_json::nlohmann_json simdjson::simdjson)
