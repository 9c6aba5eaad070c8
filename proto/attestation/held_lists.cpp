#include "proto/attestation/held_lists.h"

#include <algorithm>

namespace quorate::attestation {

HeldLists::HeldLists(statement::TrustRoot root, std::string list)
    : root_(std::move(root)), list_(std::move(list)) {}

Result<HeldLists::Taken> HeldLists::take(const Envelope& envelope) {
  if (envelope.payload_type != statement::revocation_type) {
    return fail(Code::unknown_kind, "this is not a revocation list, but " + envelope.payload_type);
  }
  const Bytes message = statement::pae(statement::revocation_type, envelope.payload);
  const bool is_signed = std::ranges::any_of(envelope.signatures, [&](const auto& signature) {
    return root_.check_signature(message, signature.sig).has_value();
  });
  if (!is_signed) {
    return fail(Code::signature_invalid,
                "this revocation list is not signed by the root " + root_.name);
  }
  QUORATE_TRY(statement::RevocationContents list, statement::parse_revocation(envelope.payload));
  QUORATE_CHECK(statement::check_times(list));
  if (!list_.empty() && list.list != list_) {
    return fail(Code::field_not_allowed, "list: this root's list is called " + list_);
  }
  if (list.number < number_) return Taken::older;
  if (list.number > number_) overtake();
  const bool is_known = std::ranges::any_of(
      newest_, [&](const Envelope& known) { return known.payload == envelope.payload; });
  if (is_known) return Taken::known;
  if (newest_.size() >= of_one_number_limit) {
    return fail(Code::field_not_allowed, "number: too many lists of one number");
  }
  list_ = list.list;
  number_ = list.number;
  newest_.push_back(envelope);
  contents_.push_back(std::move(list));
  return Taken::newest;
}

void HeldLists::overtake() {
  newest_.clear();
  for (statement::RevocationContents& older : contents_) older.entries.clear();
  if (contents_.size() > older_limit) {
    contents_.erase(contents_.begin(), contents_.end() - static_cast<std::ptrdiff_t>(older_limit));
  }
}

}  // namespace quorate::attestation
