#include "proto/statement/x509.h"

#include "crypto/base/hex.h"
#include "proto/statement/root_id.h"
#include "proto/x509/key.h"

namespace quorate::statement {

namespace {

// For a validity that x509::check_validity() passed: the sum can't wrap.
Status check_backdating(const x509::Validity& validity, const Statement& statement) {
  if (validity.valid_after + longest_backdating_s >= statement.not_before) return Done{};
  return fail(Code::validity_not_allowed,
              "valid_after is more than 300 s before the statement's not_before");
}

}  // namespace

const x509::Holder* holder_of(const Statement& statement) {
  if (const auto* leaf = std::get_if<x509::Leaf>(&statement.body)) return &leaf->holder;
  const auto* ca = std::get_if<x509::IssuingCa>(&statement.body);
  return ca != nullptr ? &ca->holder : nullptr;
}

std::string certified_names(const Statement& statement) {
  if (const auto* ca = std::get_if<x509::IssuingCa>(&statement.body))
    return ca->holder.common_name + " (CA of " + x509::text(ca->scope) + ")";
  const auto* leaf = std::get_if<x509::Leaf>(&statement.body);
  if (leaf == nullptr) return "";
  if (has_server(leaf->usages)) return x509::text(leaf->names);
  return leaf->holder.common_name +
         (leaf->names.empty() ? "" : " (" + x509::text(leaf->names) + ")");
}

std::optional<x509::Validity> validity_of(const Statement& statement) {
  const Body* body = &statement.body;
  if (const auto* leaf = std::get_if<x509::Leaf>(body)) return leaf->validity;
  if (const auto* ca = std::get_if<x509::IssuingCa>(body)) return ca->validity;
  if (const auto* root = std::get_if<x509::RootCertificate>(body)) return root->validity;
  if (const auto* ssh = std::get_if<SshCertificate>(body))
    return x509::Validity{ssh->valid_after, ssh->valid_before};
  return std::nullopt;
}

Status check_x509_fields(const Statement& statement) {
  const std::optional<x509::Validity> validity = validity_of(statement);
  if (!validity) return Done{};
  const x509::Holder* holder = holder_of(statement);
  if (holder == nullptr) return check_validity(*validity, x509::longest_root_validity_s);
  const Result<ssh::PublicKey> key = x509::certifiable_key(holder->key);
  if (key && root_id_of(*key) == statement.root_id)
    return fail(Code::subject_is_ca_key, "the subject key is the root's own");
  QUORATE_CHECK(check_validity(*validity, x509::longest_validity_s));
  QUORATE_CHECK(check_backdating(*validity, statement));
  if (!key) return tl::unexpected(key.error());
  return Done{};
}

Result<Bytes> certificate_to_be_signed(const Statement& statement, const x509::Issuer& issuer) {
  QUORATE_CHECK(check_x509_fields(statement));
  const x509::Serial serial =
      x509::derived_serial(statement.root_id, request_id(encode(statement)));
  if (const auto* leaf = std::get_if<x509::Leaf>(&statement.body))
    return x509::to_be_signed(*leaf, issuer, serial);
  if (const auto* ca = std::get_if<x509::IssuingCa>(&statement.body))
    return x509::to_be_signed(*ca, issuer, serial);
  const auto& root = std::get<x509::RootCertificate>(statement.body);
  if (root.validity != issuer.terms.validity)
    QUORATE_CHECK(check_backdating(root.validity, statement));
  return x509::to_be_signed(root, issuer, serial);
}

Result<Bytes> crl_to_be_signed(const Statement& statement, const x509::Issuer& issuer,
                               ByteView list_payload) {
  const Crl& asked = std::get<Crl>(statement.body);
  QUORATE_TRY(const RevocationContents list,
              parse_named_list(list_payload, asked.number, asked.list_document));
  QUORATE_CHECK(check_fresh(list, statement.not_before));
  return x509::to_be_signed(crl_of(statement.root_id, list), issuer);
}

Status check_fresh(const RevocationContents& list, std::uint64_t now_s) {
  if (now_s < list.next_update) return Done{};
  return fail(Code::field_not_allowed,
              "the revocation list " + std::to_string(list.number) +
                  " is past its next update: `quorate revoke --renew` makes the next");
}

x509::CrlFields crl_of(const RootId& root_id, const RevocationContents& list) {
  // The time comes first, so that numbers go on rising when another revocation root begins at 1.
  layout::Writer number;
  number.u64(list.issued).u32(static_cast<std::uint32_t>(list.number));
  // nginx refuses everybody while, by its own clock, a CRL's time is still to come.
  const std::uint64_t this_update = list.issued - std::min(list.issued, longest_backdating_s);
  x509::CrlFields crl{{}, this_update, list.next_update, std::move(number).bytes()};
  for (const RevocationEntry& entry : list.entries) {
    auto revoked = certificate_in(entry);
    if (revoked && revoked->root_id == root_id) crl.serials.push_back(std::move(revoked->serial));
  }
  return crl;
}

std::string entry_value(const RevokedCertificate& certificate) {
  return std::string(revoked_certificate_prefix) + to_hex(certificate.root_id) + ":" +
         to_hex(certificate.serial);
}

std::string entry_value(const RootId& root_id, const RequestId& request) {
  return entry_value({root_id, x509::derived_serial(root_id, request)});
}

std::optional<RevokedCertificate> certificate_in(const RevocationEntry& entry) {
  std::string_view value = entry.value;
  if (entry.type != RevocationType::person || !value.starts_with(revoked_certificate_prefix))
    return std::nullopt;
  value.remove_prefix(revoked_certificate_prefix.size());
  const std::size_t colon = value.find(':');
  if (colon == std::string_view::npos) return std::nullopt;
  const Result<RootId> root_id = from_hex_exactly<32>(value.substr(0, colon));
  const Result<Bytes> serial = from_hex(value.substr(colon + 1));
  if (!root_id || !serial || serial->empty() || serial->size() > x509::serial_limit)
    return std::nullopt;
  if (serial->size() > 1 && serial->front() == 0) return std::nullopt;
  return RevokedCertificate{*root_id, *serial};
}

}  // namespace quorate::statement
