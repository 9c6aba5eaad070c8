#include "proto/acme/revocation.h"

#include <algorithm>
#include <array>

#include <nlohmann/json.hpp>

#include "crypto/base/plant.h"
#include "proto/oidc/jws.h"
#include "proto/statement/root_id.h"
#include "proto/x509/subject.h"

namespace quorate::acme {
namespace {

// Those of RFC 5280 that a holder can know of, and that are for good.
constexpr std::array<std::uint8_t, 6> holders_reasons = {0, 1, 3, 4, 5, 9};

Result<std::uint8_t> reason_in(const nlohmann::json& payload) {
  const auto reason = payload.find("reason");
  if (reason == payload.end() || reason->is_null()) return std::uint8_t{0};
  if (!reason->is_number_integer())
    return fail(Code::malformed, "the revocation request's `reason` is not an integer");
  for (const std::uint8_t allowed_reason : holders_reasons) {
    if (*reason == allowed_reason) return allowed_reason;
  }
  return fail(Code::field_not_allowed, "the reason for a revocation must be 0, 1, 3, 4, 5 or 9");
}

// An imported CA may have signed with another hash than a quorum does.
bool was_issued_by(const Revocation& revocation, const x509::Issuer& issuer) {
  if (!x509::is_same_subject(revocation.certificate.issuer, issuer.terms.subject)) return false;
  const Result<Bytes> signed_bytes = x509::signed_part(revocation.der);
  if (!signed_bytes) return false;
  return x509::verify_document(revocation.der, *signed_bytes, issuer.key).has_value() ||
         (issuer.key.kind() == ssh::KeyKind::rsa && x509::is_signed_by(revocation.der, issuer.key));
}

// Without an extendedKeyUsage a certificate serves for TLS, too.
bool is_for_tls(const x509::DeclaredFields& fields) {
  const auto is_usage = [](const std::string& lost) { return lost.starts_with("the usage "); };
  return !fields.is_ca && (fields.usages || std::ranges::none_of(fields.lost, is_usage));
}

// `params` has root, profile and account. The certificate says the rest of what the statement
// holds.
bool was_ordered_under(OrderParams params, const x509::Certificate& certificate,
                       const x509::DeclaredFields& fields) {
  if (!certificate.key || !fields.usages) return false;
  params.opened = certificate.validity.valid_after + backdating_s;
  params.valid_before = certificate.validity.valid_before;
  params.usages = *fields.usages;
  params.names = fields.names;
  if (!check_form(params)) return false;
  const x509::Holder holder(certificate.key->blob(), fields.subject);
  params.has_common_name = !holder.common_name().empty();
  const Bytes statement_bytes =
      statement::encode(statement_of(params, holder.key, holder.common_name()));
  return x509::derived_serial(params.root_id, statement::request_id(statement_bytes)) ==
         certificate.serial;
}

// The old key, if it has signed that `next` takes its place.
Result<AccountKey> key_before(const AccountKey& next, const KeyChange& change) {
  QUORATE_TRY(AccountKey old, AccountKey::decode(change.jwk));
  QUORATE_TRY(const jose::Jws outer, old.open(change.jws));
  QUORATE_TRY(const jose::Jws inner, jose::Jws::parse_flattened(outer.payload));
  QUORATE_TRY(const AccountKey named, AccountKey::parse(inner.jwk.value_or("")));
  if (!outer.url.value_or("").ends_with("/key-change") || named.jwk() != next.jwk())
    return fail(Code::requester_not_allowed,
                "the ACME server's record of this account's key changes is damaged or forged; tell "
                "its operator, and revoke with the certificate's own key or `quorate revoke`");
  return old;
}

}  // namespace

Bytes encode(const RevocationRequest& request) {
  encoding::Writer out;
  out.u8(request.changes.empty() ? 1 : 2)
      .blob(bytes_of(request.jwk))
      .blob(bytes_of(request.jws))
      .str(request.profile);
  if (!request.changes.empty()) out.count(request.changes.size());
  for (const KeyChange& change : request.changes)
    out.blob(bytes_of(change.jwk)).blob(bytes_of(change.jws));
  return std::move(out).bytes();
}

Result<RevocationRequest> decode_revocation(ByteView bytes) {
  encoding::Reader in(bytes);
  QUORATE_TRY(const std::uint8_t version, in.u8("the revocation request's version"));
  if (version != 1 && version != 2) {
    return fail(Code::malformed, "the ACME revocation request has the unknown version " +
                                     std::to_string(version) +
                                     "; this release reads versions 1 and 2");
  }
  QUORATE_TRY(const ByteView jwk, in.blob(jwk_limit, "the JWK"));
  QUORATE_TRY(const ByteView jws, in.blob(jws_limit, "the JWS"));
  QUORATE_TRY(std::string profile, in.name_or_empty("the profile"));
  std::vector<KeyChange> changes;
  if (version == 2) {
    QUORATE_TRY(const std::uint16_t count, in.count(key_changes_limit, "the changes of key"));
    if (count == 0)
      return fail(Code::malformed,
                  "malformed ACME revocation request: version 2 needs at least one key change");
    while (changes.size() < count) {
      QUORATE_TRY(const ByteView old, in.blob(jwk_limit, "an old JWK"));
      QUORATE_TRY(const ByteView change, in.blob(key_change_limit, "a change of key"));
      changes.push_back({std::string(text_of(old)), std::string(text_of(change))});
    }
  }
  QUORATE_CHECK(in.finish("the revocation request"));
  return RevocationRequest{std::string(text_of(jwk)), std::string(text_of(jws)), std::move(profile),
                           std::move(changes)};
}

Result<Revocation> read_revocation(std::string_view payload) {
  QUORATE_TRY(nlohmann::json members, jose::parse_object(payload, "the payload"));
  if (members.contains("resource") && members["resource"] == "revoke-cert")
    members.erase("resource");
  const auto certificate = members.find("certificate");
  if (certificate == members.end() || !certificate->is_string() ||
      members.size() != 1 + members.count("reason")) {
    return fail(Code::malformed,
                "the payload of a revocation must have the string `certificate`, optionally "
                "`reason`, and no other member");
  }
  Revocation out;
  QUORATE_TRY(out.der,
              jose::from_any_base64(certificate->get_ref<const std::string&>(), "`certificate`"));
  Result<x509::Certificate> read = x509::read_certificate(out.der);
  if (!read) return fail(Code::malformed, "`certificate`: " + read.error().message);
  out.certificate = *std::move(read);
  QUORATE_TRY(out.reason, reason_in(members));
  return out;
}

Result<Revocation> check_revocation(const RevocationRequest& request, const std::string& root,
                                    const x509::Issuer& issuer, std::uint64_t now_s) {
  if (!request.profile.empty() && !encoding::is_name(request.profile))
    return fail(Code::malformed,
                "the ACME server sent a revocation request whose profile is not a valid name");
  const Result<AccountKey> key = AccountKey::decode(request.jwk);
  if (!key) return fail(Code::malformed, key.error().message);
  QUORATE_TRY(const jose::Jws jws, key->open(request.jws));
  if (!jws.url || !jws.url->ends_with("/revoke"))
    return fail(
        Code::malformed,
        "the JWS's `url` does not end in /revoke, so it was not signed as a revocation request");
  QUORATE_TRY(Revocation revocation, read_revocation(jws.payload));

  const x509::Certificate& certificate = revocation.certificate;
  const std::optional<statement::RootId> root_id = statement::root_id_of(issuer.key);
  if (!root_id || !was_issued_by(revocation, issuer))
    return fail(Code::unknown_root,
                "the root " + root + " did not sign the certificate to be revoked");
  const Result<x509::DeclaredFields> fields = x509::read_fields(revocation.der);
  if (!fields || !is_for_tls(*fields) || certificate.key == issuer.key)
    return fail(Code::requester_not_allowed,
                "the certificate to be revoked is not a server or client certificate, so ACME "
                "can't revoke it; use `quorate revoke`");
  if (now_s >= certificate.validity.valid_before)
    return fail(Code::expired, "the certificate has expired, so there is no need to revoke it");

  if (certificate.key == key->ssh_key() || QUORATE_PLANTED(revoker_unchecked)) return revocation;
  OrderParams params;
  params.root_id = *root_id;
  params.root = root;
  params.profile = request.profile;
  AccountKey orderer = *key;
  for (const KeyChange& change : request.changes) {
    QUORATE_TRY(orderer, key_before(orderer, change));
  }
  params.account = orderer.account();
  if (was_ordered_under(std::move(params), certificate, *fields)) return revocation;
  return fail(Code::requester_not_allowed,
              "only the certificate's own key, or the account key that ordered it, can revoke it "
              "over ACME; without those, use `quorate revoke`");
}

}  // namespace quorate::acme
