#include "proto/attestation/revocations.h"

#include <algorithm>
#include <limits>

namespace quorate::attestation {

using statement::RevocationContents;
using statement::RevocationEntry;

Result<Revocations> Revocations::of(const std::vector<RevocationContents>& lists,
                                    const std::vector<RevocationEntry>& former) {
  if (lists.empty()) return fail(Code::malformed, "there is no revocation list");
  Revocations out;
  for (const RevocationEntry& entry : former) {
    std::uint64_t& until = out.entries_[{entry.type, entry.value}];
    until = std::max(until, entry.until);
  }
  out.list_ = lists.front().list;
  for (const RevocationContents& list : lists) {
    if (list.list != out.list_) {
      return fail(Code::malformed, "a list named " + list.list + " among those of " + out.list_);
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

}  // namespace quorate::attestation
