#include "client/operations/base/successor.h"

#include <algorithm>
#include <map>

namespace quorate::operations {

std::optional<AgreedSuccessor> named_successor(const ceremony::EpochRecord& root,
                                               const std::vector<rpc::NodeDescription>& answers) {
  // By name and id: each member's date.
  std::map<std::pair<std::string, ByteArray<32>>, std::map<ed25519::Point, std::uint64_t>> named;
  for (const auto& [node, description] : answers) {
    if (!description || !description->details || root.members.find(node.identity) == nullptr)
      continue;
    const std::vector<wire::Successor>& all = description->details->successors;
    const auto found = std::ranges::find(all, root.root, &wire::Successor::root);
    if (found == all.end() || !found->id || found->by == root.root) continue;
    named[{found->by, *found->id}].emplace(node.identity, found->renewals_from);
  }
  const std::size_t threshold = root.members.threshold;
  std::optional<AgreedSuccessor> agreed;
  for (const auto& [which, members] : named) {
    if (members.size() < threshold) continue;
    if (agreed) return std::nullopt;
    std::vector<std::uint64_t> dates;
    for (const auto& [identity, from] : members) {
      if (from != 0) dates.push_back(from);
    }
    std::ranges::sort(dates);
    agreed = {which.first, which.second, dates.size() < threshold ? 0 : dates[threshold - 1]};
  }
  return agreed;
}

CommandResult<std::optional<ceremony::EpochRecord>> agreed_successor(
    Client& client, const ceremony::EpochRecord& root) {
  QUORATE_TRY(rpc::NodeConnections* const nodes, client.quorum());
  std::vector<rpc::NodeDescription> answers =
      rpc::describe(*nodes, client.options().timeout(), rpc::WaitPolicy::first_failure);
  return agreed_successor(client, root, answers);
}

CommandResult<std::optional<ceremony::EpochRecord>> agreed_successor(
    Client& client, const ceremony::EpochRecord& root, std::vector<rpc::NodeDescription>& answers) {
  constexpr const char* advice =
      "ask the operators to compare the [[successor]] entries of their nodes";
  std::optional<ceremony::EpochRecord> newest;
  std::set<std::string> passed = {root.root};
  while (true) {
    const std::optional<AgreedSuccessor> next = named_successor(newest.value_or(root), answers);
    if (!next || !next->is_due(now_s())) return newest;
    if (!passed.insert(next->by).second) {
      return command_error(
          Error{Code::equivocation, "the successors of " + root.root + " lead back to " + next->by +
                                        ", so they form a loop"},
          advice);
    }
    QUORATE_TRY(newest, client.newest_root(next->by, answers));
    if (newest->root_id() != next->id || newest->purpose != root.purpose) {
      return command_error(
          Error{Code::not_pinned, "the root " + next->by + " has a different key or purpose than " +
                                      "the successor of " + root.root + " must have"},
          advice);
    }
  }
}

}  // namespace quorate::operations
