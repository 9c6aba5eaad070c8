#include "client/trust/revocation_steps.h"

#include "client/trust/next_list.h"
#include "proto/statement/x509.h"

namespace quorate::trust {
using attestation::HeldLists;

std::vector<statement::RevocationContents> newest_lists(const HeldLists& lists) {
  std::vector<statement::RevocationContents> out = lists.contents();
  std::erase_if(out, [&](const auto& list) { return list.number != lists.number(); });
  return out;
}

RevocationSteps::RevocationSteps(Goal goal, const HeldLists& lists, std::uint64_t now_s)
    : goal_(std::move(goal)) {
  if (!goal_.is_renewal || !goal_.entries.empty() || lists.envelopes().size() != 1) return;
  const statement::RevocationContents& list = lists.contents().back();
  if (now_s < list.issued + (list.next_update - list.issued) / 2) next_ = Step::write_folder;
}

bool RevocationSteps::resume(ByteView attempted, std::uint64_t now_s) {
  const auto list = statement::parse_revocation(attempted);
  if (!list) return false;
  for (const statement::RevocationEntry& entry : list->entries) {
    if (entry.until > now_s) goal_.entries.push_back(entry);
  }
  return true;
}

Result<Bytes> RevocationSteps::list_to_sign(const HeldLists& lists, std::uint64_t now_s) {
  const char* const name_of_first_list = "revoked";
  return next_list(newest_lists(lists), goal_.entries,
                   {name_of_first_list, now_s, now_s + goal_.valid_s});
}

void RevocationSteps::succeeded() {
  if (next_ != Step::sign_list) {
    next_ = next_ == Step::write_folder ? Step::renew_crls : Step::none;
  } else if (goal_.entries.empty()) {
    next_ = Step::write_folder;
  }
}

void RevocationSteps::failed(const HeldLists& lists, std::uint64_t now_s) {
  const bool needs_crls = next_ == Step::sign_list && goal_.is_renewal &&
                          lists.envelopes().size() == 1 &&
                          check_fresh(lists.contents().back(), now_s);
  next_ = needs_crls ? Step::renew_crls : Step::none;
}

}  // namespace quorate::trust
