// The part of examine.h that is about nodes which share their people and policy.

#include <algorithm>

#include "client/changes/offers.h"
#include "client/operations/doctor/examine.h"
#include "platform/text/strings.h"
#include "proto/changes/governing.h"

namespace quorate::operations {

void check_following(const Client& client, status::StatusReport& report) {
  const auto is_followed = [&](const status::RootStatus& root) {
    return client.is_followed(root.record);
  };
  const auto followed = std::ranges::find_if(report.roots, is_followed);
  if (followed == report.roots.end()) return;
  report.shares_policy = true;
  const ceremony::EpochRecord& record = followed->record;
  const auto note = [&](status::Weight weight, status::NoticeCode code, std::string text) {
    followed->lifecycle.notices.push_back({weight, code, "", std::move(text)});
  };

  std::set<std::string> apart;
  for (const status::RootStatus& root : report.roots) {
    if (!root.lifecycle.is_in_use()) continue;
    if (const Status governs = changes::check_governs(record, root.record); !governs)
      note(status::Weight::broken, status::NoticeCode::trial_governing, governs.error().message);
    for (const auto& [node, details] : client.node_details()) {
      if (root.record.members.find(node) != nullptr && !details.caller.is_guest() &&
          details.follows != record.root_id())
        apart.insert(node_name(client.roster(), node));
    }
  }
  if (!apart.empty())
    note(
        status::Weight::note, status::NoticeCode::trial_following,
        "these nodes don't follow it, so no admission or dismissal reaches them: " + joined(apart));

  std::vector<std::string> keys;
  for (const ceremony::Member& member : record.members.members) {
    keys.push_back(
        node_name(client.roster(), member.identity));  // for an operator who is not shown
    if (const auto found = client.node_details().find(member.identity);
        found != client.node_details().end())
      keys.insert(keys.end(), found->second.operator_keys.begin(),
                  found->second.operator_keys.end());
  }
  if (const std::size_t people = changes::min_operators(keys, record.members.threshold);
      people < record.members.threshold)
    note(status::Weight::note, status::NoticeCode::trial_operators,
         "one key approves for several nodes, so the number of people who can admit anybody is "
         "only " +
             std::to_string(people));
}

}  // namespace quorate::operations
