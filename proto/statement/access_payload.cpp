#include "proto/statement/access_payload.h"

#include <nlohmann/json.hpp>

#include "crypto/base/base64url.h"
#include "crypto/base/hex.h"
#include "crypto/base/invariant.h"
#include "platform/text/strings.h"
#include "proto/statement/canonical_json.h"
#include "proto/statement/json_reader.h"
#include "proto/statement/kinds.h"
#include "proto/statement/revocation_list.h"
#include "proto/statement/x509.h"

namespace quorate::statement {
namespace {

using nlohmann::json;
using simdjson::dom::element;

// RFC 7638 thumbprints and `x5t#S256`: base64url of 32 bytes, without padding.
bool is_thumbprint(std::string_view text) {
  const Result<Bytes> hash = from_base64url(text);
  return hash && hash->size() == 32;
}

Status read_confirmation(JsonFields& fields, AccessPayload& out) {
  QUORATE_TRY(JsonFields cnf, fields.object("cnf"));
  using Confirmation = AccessPayload::Confirmation;
  const bool is_ssh = cnf.has("ssh");
  const bool is_jkt = cnf.has("jkt");
  out.cnf_type = is_ssh ? Confirmation::ssh : is_jkt ? Confirmation::jkt : Confirmation::x5t_s256;
  QUORATE_TRY(out.cnf, cnf.text(is_ssh ? "ssh" : is_jkt ? "jkt" : "x5t#S256"));
  QUORATE_CHECK(cnf.finish());
  if (is_ssh) {
    QUORATE_CHECK(parse_fingerprint(out.cnf));
  } else if (!is_thumbprint(out.cnf)) {
    return fail(Code::malformed,
                "malformed access statement: cnf must be the base64url of a SHA-256 hash");
  }
  return Done{};
}

Result<std::vector<std::string>> read_text_list(JsonFields& fields, const std::string& name,
                                                std::size_t max_size) {
  QUORATE_TRY(const simdjson::dom::array list, fields.array(name.c_str()));
  if (list.size() == 0) return fail(Code::malformed, name + " is empty");
  if (list.size() > max_size)
    return fail(Code::too_large, name + " has more than " + std::to_string(max_size) + " entries");
  std::vector<std::string> texts;
  for (const element entry : list) {
    if (!entry.is_string()) return fail(Code::malformed, name + " must be a list of strings");
    texts.emplace_back(entry.get_string().value());
  }
  return texts;
}

Result<std::vector<std::string>> read_permissions(JsonFields& fields, const char* name,
                                                  std::uint64_t version) {
  if (version == 2) return read_text_list(fields, name, max_permissions);
  QUORATE_TRY(std::string value, fields.text(name));
  return std::vector{std::move(value)};
}

Status read_seen(JsonFields& fields, AccessPayload& out) {
  QUORATE_TRY(const simdjson::dom::array seen, fields.array("ev"));
  for (const element entry : seen) {
    QUORATE_TRY(JsonFields evidence, JsonFields::of(entry, "ev"));
    QUORATE_TRY(std::string type, evidence.text("type"));
    QUORATE_TRY(std::string sha256, evidence.lower_hex(64, "sha256"));
    QUORATE_CHECK(evidence.finish());
    out.ev.push_back({std::move(type), std::move(sha256)});
  }
  return Done{};
}

Status read_references(JsonFields& fields, AccessPayload& out) {
  QUORATE_TRY(JsonFields bundle, fields.object("bundle"));
  QUORATE_TRY(out.bundle_version, bundle.number("version"));
  QUORATE_TRY(out.bundle_sha256, bundle.lower_hex(64, "sha256"));
  QUORATE_CHECK(bundle.finish());
  QUORATE_TRY(JsonFields profile, fields.object("pol"));
  QUORATE_TRY(out.pol_name, profile.name("name"));
  QUORATE_TRY(out.pol_sha256, profile.lower_hex(64, "sha256"));
  QUORATE_CHECK(profile.finish());
  QUORATE_TRY(JsonFields revocation, fields.object("rev"));
  QUORATE_TRY(out.rev_list, revocation.name("list"));
  QUORATE_TRY(out.rev_number, revocation.number("number"));
  QUORATE_CHECK(revocation.finish());
  QUORATE_TRY(JsonFields subject, fields.object("sub"));
  QUORATE_TRY(out.sub_id, subject.text("id"));
  QUORATE_TRY(out.sub_idp, subject.text_if_present("idp"));
  QUORATE_TRY(out.sub_idp_sub, subject.text_if_present("idp_sub"));
  if (out.version == 2) {
    QUORATE_TRY(out.sub_email, subject.text_if_present("email"));
    if (subject.has("groups")) {
      QUORATE_TRY(out.sub_groups, read_text_list(subject, "groups", max_groups));
    }
  }
  return subject.finish();
}

struct AccessFormat final : PayloadFormat<Access, payload_limit> {
  Status check_form(const Statement& statement) const override {
    QUORATE_CHECK(parse_access(body(statement).payload));
    return Done{};
  }

  Status check_fields(const Statement& statement, const RootKey& /*root*/) const override {
    QUORATE_TRY(const AccessPayload payload, parse_access(body(statement).payload));
    if (payload.iat != statement.not_before) {
      return fail(Code::validity_not_allowed,
                  "invalid access statement: iat must be the statement's not_before; this is a bug "
                  "in the program that made the request");
    }
    if (payload.nbf > payload.iat || is_backdated_too_far(payload.nbf, payload.iat)) {
      return fail(Code::validity_not_allowed,
                  "invalid access statement: nbf must be iat, or at most 300 s before it");
    }
    const std::uint64_t max_lifetime_s = payload.version == 1 ? longest_access_s : max_login_s;
    if (payload.exp <= payload.iat || payload.exp - payload.iat > max_lifetime_s) {
      return fail(Code::validity_not_allowed,
                  "invalid access statement: exp must be after iat, and at most an hour after it, "
                  "or twelve in version 2");
    }
    // `revoke` knows only the request's end.
    if (payload.version == 2 && payload.exp > statement.not_after)
      return fail(Code::validity_not_allowed,
                  "invalid access statement: exp must not be after the statement's not_after");
    // Whoever may choose his name at a provider would have somebody's certificate revoked with him.
    if (payload.sub_id.starts_with(revoked_certificate_prefix)) {
      return fail(Code::field_not_allowed,
                  "sub.id begins with `X509:`, which is reserved for revoked certificates");
    }
    return Done{};
  }

  Result<Bytes> to_be_signed(const Statement& statement, const RootKey& /*root*/) const override {
    return pae(access_type, with_req(body(statement).payload));
  }

  void describe(Lines& out, const Statement& statement) const override {
    describe_payload(out, body(statement).payload);
  }
};

}  // namespace

const BodyFormat& access_format() { return instance<AccessFormat>; }

Result<AccessPayload> parse_access(ByteView payload) {
  simdjson::dom::parser parser;
  QUORATE_TRY(const element value, parse_canonical(parser, payload));
  QUORATE_TRY(JsonFields fields, JsonFields::of(value, "payload"));
  AccessPayload out;
  QUORATE_TRY(out.version, fields.number("v"));
  if (out.version != 1 && out.version != 2)
    return fail(Code::malformed, "malformed access statement: payload.v must be 1 or 2");
  QUORATE_TRY(out.act, read_permissions(fields, "act", out.version));
  QUORATE_TRY(out.aud, read_text_list(fields, "aud", audience_limit));
  QUORATE_CHECK(read_confirmation(fields, out));
  QUORATE_CHECK(read_seen(fields, out));
  QUORATE_TRY(out.exp, fields.number("exp"));
  QUORATE_TRY(out.iat, fields.number("iat"));
  QUORATE_TRY(out.jti, fields.lower_hex(32, "jti"));
  QUORATE_TRY(out.nbf, fields.number("nbf"));
  QUORATE_TRY(out.nonce, fields.text_if_present("nonce"));
  QUORATE_TRY(out.res, read_permissions(fields, "res", out.version));
  QUORATE_CHECK(read_references(fields, out));
  QUORATE_CHECK(fields.finish());
  return out;
}

bool covers_resource(std::string_view pattern, std::string_view resource) {
  if (!pattern.ends_with("/*")) return pattern == resource;
  pattern.remove_suffix(1);
  if (!resource.starts_with(pattern)) return false;
  const std::string_view segment = resource.substr(pattern.size());
  return !segment.empty() && segment != "." && segment != ".." &&
         is_made_of(segment, Letters::any_case, "._-");
}

Bytes with_req(ByteView payload) {
  json value = json::parse(text_of(payload), nullptr, false);
  QUORATE_INVARIANT(value.is_object() && !value.contains("req"));
  value["req"] = to_hex(encoding::hash("access", payload));
  const std::string text = canonical(value);
  return Bytes(text.begin(), text.end());
}

Result<SignedAccess> parse_signed_access(ByteView payload) {
  // `req` has one place, before `res`, and its text can't stand within another one, where the
  // quotes would be escaped. So it is cut out of the bytes, which spares a gateway two more
  // parsers' runs.
  constexpr std::string_view begin = R"("req":")";
  constexpr std::string_view end = R"(","res":)";
  constexpr std::size_t digits = 64;
  const std::string_view text = text_of(payload);
  const std::size_t at = text.find(begin);
  if (at == std::string_view::npos)
    return fail(Code::malformed, "malformed access statement: payload.req is missing");
  const std::string_view hex = text.substr(at + begin.size(), digits);
  if (!text.substr(at + begin.size() + hex.size()).starts_with(end)) {
    return fail(Code::malformed,
                "malformed access statement: payload.req is not 64 hex digits before payload.res");
  }
  const std::size_t rest = at + begin.size() + digits + std::string_view(R"(",)").size();
  Bytes without(payload.begin(), payload.begin() + static_cast<std::ptrdiff_t>(at));
  append(without, payload.subspan(rest));
  SignedAccess out{};
  QUORATE_TRY(out.req, from_hex_exactly<32>(hex));
  QUORATE_TRY(out.access, parse_access(without));
  if (out.req != encoding::hash("access", without)) {
    return fail(
        Code::malformed,
        "malformed access statement: payload.req is not the hash of the payload without it");
  }
  return out;
}

Bytes pae(std::string_view type, ByteView payload) {
  const std::string head = "DSSEv1 " + std::to_string(type.size()) + " " + std::string(type) + " " +
                           std::to_string(payload.size()) + " ";
  Bytes out(head.begin(), head.end());
  append(out, payload);
  return out;
}

}  // namespace quorate::statement
