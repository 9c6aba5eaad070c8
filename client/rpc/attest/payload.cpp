#include "client/rpc/attest/payload.h"

#include <algorithm>

#include <nlohmann/json.hpp>

#include "crypto/base/hex.h"
#include "proto/statement/canonical_json.h"

namespace quorate::attest {

using nlohmann::json;

namespace {

const char* field_of(Params::Confirmation kind) {
  switch (kind) {
    case Params::Confirmation::jkt: return "jkt";
    case Params::Confirmation::x5t_s256: return "x5t#S256";
    case Params::Confirmation::ssh: return "ssh";
  }
  return "";
}

Result<std::uint64_t> choose_lifetime(const Params& params, const AgreedConstraints& constraints) {
  if (!params.ttl_s) return std::min(default_lifetime_s, constraints.max_lifetime_s);
  if (*params.ttl_s > 0 && *params.ttl_s <= constraints.max_lifetime_s) return *params.ttl_s;
  return fail(Code::validity_not_allowed, "profile " + constraints.profile + " allows at most " +
                                              std::to_string(constraints.max_lifetime_s) +
                                              " seconds; this asks for " +
                                              std::to_string(*params.ttl_s));
}

Bytes bytes_from(const std::string& text) { return {text.begin(), text.end()}; }

// What a person typed may be no UTF-8, and canonical() takes nothing else.
Result<Bytes> canonical_of(const json& payload) {
  try {
    return bytes_from(payload.dump());
  } catch (const json::exception&) {
    return fail(Code::malformed, "a value given for the access statement is not valid UTF-8");
  }
}

}  // namespace

Result<Bytes> compose(const Params& params, const AgreedConstraints& constraints,
                      std::uint64_t now_s, Entropy& entropy) {
  QUORATE_TRY(const std::uint64_t lifetime_s, choose_lifetime(params, constraints));
  ByteArray<16> id;
  entropy.fill(id);
  json subject = {{"id", params.person}};
  if (params.issuer) subject["idp"] = *params.issuer;
  if (params.subject) subject["idp_sub"] = *params.subject;
  if (constraints.version == 2 && !params.email.empty()) subject["email"] = params.email;
  if (constraints.version == 2 && !params.groups.empty()) subject["groups"] = params.groups;
  const auto permissions = [&](const std::vector<std::string>& all) {
    return constraints.version == 1 && all.size() == 1 ? json(all.front()) : json(all);
  };
  json payload = {
      {"act", permissions(params.actions)},
      {"aud", params.audience},
      {"bundle", {{"sha256", constraints.bundle_sha256}, {"version", constraints.bundle_version}}},
      {"cnf", {{field_of(params.key_kind), params.key}}},
      {"ev", json::array()},
      {"exp", now_s + lifetime_s},
      {"iat", now_s},
      {"jti", to_hex(id)},
      {"nbf", now_s},
      {"pol", {{"name", constraints.profile}, {"sha256", constraints.profile_sha256}}},
      {"res", permissions(params.resources)},
      {"rev", {{"list", constraints.list}, {"number", constraints.list_number}}},
      {"sub", subject},
      {"v", constraints.version}};
  if (params.nonce) payload["nonce"] = *params.nonce;
  QUORATE_TRY(Bytes bytes, canonical_of(payload));
  if (bytes.size() > statement::payload_limit) {
    return fail(Code::too_large,
                "the access statement is longer than 16 KiB; request fewer or shorter resources");
  }
  QUORATE_CHECK(statement::parse_access(bytes));
  return bytes;
}

Result<Bytes> without_req(ByteView signed_payload) {
  QUORATE_TRY(json payload, statement::parse_canonical(signed_payload));
  payload.erase("req");
  Bytes bytes = bytes_from(statement::canonical(payload));
  QUORATE_CHECK(statement::parse_access(bytes));
  if (!std::ranges::equal(statement::with_req(bytes), signed_payload)) {
    return fail(Code::malformed,
                "malformed access statement: `req` is not the hash of the rest of the statement, "
                "so it was changed or damaged");
  }
  return bytes;
}

Result<statement::Statement> statement_for(const ceremony::EpochRecord& record,
                                           const Bytes& payload) {
  QUORATE_TRY(const statement::AccessPayload access, statement::parse_access(payload));
  QUORATE_TRY(const auto nonce, from_hex_exactly<16>(access.jti));
  return statement::Statement{statement::Kind::access,
                              record.root_id(),
                              record.root,
                              access.pol_name,
                              nonce,
                              access.iat,
                              access.exp,
                              statement::Access{payload}};
}

}  // namespace quorate::attest
