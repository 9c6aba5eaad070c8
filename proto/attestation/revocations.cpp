#include "proto/attestation/revocations.h"

#include <algorithm>
#include <iterator>
#include <limits>

namespace quorate::attestation {

using statement::RevocationContents;
using statement::RevocationEntry;

Result<Revocations> Revocations::of(const std::vector<RevocationContents>& lists,
                                    const std::vector<RevocationEntry>& former) {
  if (lists.empty())
    return fail(Code::malformed,
                "there is no revocation list to combine; this is a bug, please report it");
  Revocations out;
  for (const RevocationEntry& entry : former) {
    std::uint64_t& until = out.entries_[{entry.type, entry.value}];
    until = std::max(until, entry.until);
  }
  out.list_ = lists.front().list;
  for (const RevocationContents& list : lists) {
    if (list.list != out.list_) {
      return fail(Code::malformed, "the revocation lists do not belong together: a list named " +
                                       list.list + " among those of " + out.list_);
    }
    // Of two lists of one number the earlier `issued`: a twin that is made later must not let the
    // number before count for longer.
    const auto [issued, is_new] = out.issued_.emplace(list.number, list.issued);
    if (!is_new) issued->second = std::min(issued->second, list.issued);
  }
  for (const RevocationContents& list : lists) {
    if (list.number != out.number()) continue;
    const bool is_first = out.next_update_ == 0;
    out.next_update_ = is_first ? list.next_update : std::min(out.next_update_, list.next_update);
    for (const RevocationEntry& entry : list.entries) {
      out.entries_[{entry.type, entry.value}] = std::numeric_limits<std::uint64_t>::max();
    }
  }
  return out;
}

std::optional<std::uint64_t> Revocations::superseded_s(std::uint64_t number) const {
  const auto first =
      std::min_element(issued_.upper_bound(number), issued_.end(),
                       [](const auto& a, const auto& b) { return a.second < b.second; });
  if (first == issued_.end()) return std::nullopt;
  return first->second;
}

bool Revocations::names(statement::RevocationType type, std::string_view value,
                        std::uint64_t now_s) const {
  const auto found = entries_.find(std::pair(type, std::string(value)));
  return found != entries_.end() && now_s < found->second;
}

StoredLists::StoredLists(statement::TrustRoot root, std::string list)
    : root_(std::move(root)), list_(std::move(list)) {}

Result<StoredLists::Taken> StoredLists::take(const Envelope& envelope) {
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
    return fail(
        Code::field_not_allowed,
        "the received revocation list has another name than this root's list, which is called " +
            list_);
  }
  if (list.number < number_) return Taken::older;
  if (list.number > number_) overtake();
  const bool is_known = std::ranges::any_of(
      newest_, [&](const Envelope& known) { return known.payload == envelope.payload; });
  if (is_known) return Taken::known;
  if (newest_.size() >= of_one_number_limit) {
    return fail(Code::field_not_allowed,
                "can't accept another revocation list with the number " +
                    std::to_string(list.number) + ": the limit is " +
                    std::to_string(of_one_number_limit) +
                    " different lists with the same number; `quorate revoke --renew` merges them");
  }
  list_ = list.list;
  number_ = list.number;
  newest_.push_back(envelope);
  contents_.push_back(std::move(list));
  return Taken::newest;
}

void StoredLists::overtake() {
  newest_.clear();
  for (statement::RevocationContents& older : contents_) older.entries.clear();
  if (contents_.size() > older_limit) {
    contents_.erase(contents_.begin(), contents_.end() - static_cast<std::ptrdiff_t>(older_limit));
  }
}

bool MissingLists::is_overdue(const Sight& sight) {
  // Lists never go back; so they are another root's now, which counts from 1 again.
  if (sight.ours < std::exchange(ours_, sight.ours)) since_.clear();
  since_.erase(since_.begin(), since_.upper_bound(sight.ours));  // they have come
  if (sight.named <= sight.ours) return false;
  std::uint64_t& since = since_.try_emplace(sight.named, sight.now_s).first->second;
  since = std::min(since, sight.now_s);  // the clock was ahead, and is right again
  const bool is_overdue =
      std::any_of(since_.begin(), since_.upper_bound(sight.named),
                  [&](const auto& entry) { return entry.second + max_wait_s <= sight.now_s; });
  if (since_.size() > limit) since_.erase(std::prev(since_.end()));
  return is_overdue;
}

}  // namespace quorate::attestation
