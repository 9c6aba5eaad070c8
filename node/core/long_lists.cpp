// Which asks would make the core build a long CRL or KRL. Nothing is judged here.

#include "node/core/core.h"

namespace quorate::node {

std::optional<BackgroundJob> Core::job_before(const Ask& ask) {
  const auto* sign = std::get_if<SignAsk>(&ask);
  const auto* trial = std::get_if<Trial>(&ask);
  if (sign == nullptr && trial == nullptr) return std::nullopt;
  const auto found = roots_.find(sign != nullptr ? sign->root : trial->root);
  if (found == roots_.end()) return std::nullopt;
  const ceremony::EpochRecord& root = found->second.record;
  const bool signs_krls = fits_purpose(statement::Kind::krl, root.purpose);
  const bool signs_crls = fits_purpose(statement::Kind::crl, root.purpose);
  if ((!signs_krls && !signs_crls) || !held_trust_.has_long_list()) return std::nullopt;
  const Result<request::Request> decoded =
      request::decode(sign != nullptr ? sign->request : trial->request);
  if (!decoded) return std::nullopt;
  const Result<statement::Statement> asked = statement::parse(decoded->statement);
  if (!asked || asked->root_id != found->first) return std::nullopt;
  if (signs_krls && asked->kind == statement::Kind::krl) return held_trust_.job_for_krl(*asked);
  if (!signs_crls || !is_crl(asked->kind)) return std::nullopt;
  const Result<x509::Issuer> issuer = x509::Issuer::of(root.public_key(), root.terms);
  if (!issuer) return std::nullopt;
  return held_trust_.job_for_crl(*asked, *issuer);
}

}  // namespace quorate::node
