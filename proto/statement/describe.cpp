#include "proto/statement/describe.h"

#include <nlohmann/json.hpp>

#include "proto/statement/body_format.h"

namespace quorate::statement {

std::string format_key(ByteView blob) {
  const Result<ssh::PublicKey> key = ssh::PublicKey::parse(blob);
  if (!key) return "a key that may not be certified: " + to_hex(blob);
  return std::string(ssh::type_name(key->kind())) + " " + key->fingerprint();
}

void describe_payload(Lines& out, ByteView payload) {
  using nlohmann::json;
  constexpr int one_line = -1;
  const json value = json::parse(payload.begin(), payload.end(), nullptr, false);
  for (const auto& [name, field] : value.items()) {
    const std::string escaped = json(name).dump(one_line, ' ', true);
    out.emplace_back(escaped.substr(1, escaped.size() - 2), field.dump(one_line, ' ', true));
  }
}

std::vector<std::pair<std::string, std::string>> describe(const Statement& statement) {
  Lines out;
  out.emplace_back("request id", to_hex(request_id(encode(statement))));
  out.emplace_back("what", title(statement.kind));
  out.emplace_back("root", statement.root);
  out.emplace_back("root id", to_hex(statement.root_id));
  out.emplace_back("profile", statement.profile.empty() ? "the one that fits" : statement.profile);
  out.emplace_back("not before", utc(statement.not_before));
  out.emplace_back("not after", utc(statement.not_after));
  out.emplace_back("nonce", to_hex(statement.nonce));
  format_of(statement).describe(out, statement);
  return out;
}

}  // namespace quorate::statement
