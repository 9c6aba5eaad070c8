#include "client/audit/approvals.h"

#include <algorithm>

namespace quorate::audit {

std::vector<EpochCount> count_approvals(const Epochs& epochs,
                                        const std::vector<Approval>& approvals) {
  std::set<std::uint64_t> named;
  for (const Approval& approval : approvals) {
    if (epochs.contains(approval.epoch)) named.insert(approval.epoch);
  }
  if (named.empty()) return {};
  std::vector<EpochCount> counts;
  const ceremony::Side* before = nullptr;
  for (auto it = epochs.lower_bound(*named.begin()); it != epochs.end(); ++it) {
    const ceremony::Side& side = it->second->members;
    const bool is_refresh =
        before != nullptr && before->threshold == side.threshold && before->members == side.members;
    before = &side;
    if (is_refresh && !named.contains(side.epoch)) continue;  // it would count the same again
    EpochCount count{it->second, {}};
    bool may_be_later = side.epoch <= *named.rbegin();
    for (const Approval& approval : approvals) {
      // The epoch of a reshare is the time at which it was proposed.
      const bool has_lasted = approval.epoch < side.epoch && side.epoch < approval.not_after;
      may_be_later = may_be_later || has_lasted;
      if ((approval.epoch == side.epoch || has_lasted) && side.find(approval.node) != nullptr) {
        count.approved.insert(approval.node);
      }
    }
    if (!may_be_later) break;
    counts.push_back(std::move(count));
    if (counts.back().is_enough()) return {counts.back()};
  }
  std::ranges::stable_sort(counts, {}, [](const EpochCount& count) {
    return count.record->members.threshold - count.approved.size();
  });
  return counts;
}

}  // namespace quorate::audit
