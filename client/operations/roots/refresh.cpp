#include "client/operations/roots/refresh.h"

#include <algorithm>

#include "crypto/base/system_entropy.h"
#include "proto/ceremony/proposal.h"

namespace quorate::operations {

namespace {

CommandResult<Done> check_all_have_shares(const Client& client, const QuorumSnapshot& snapshot,
                                          const EpochRecord& record) {
  const Identities members = identities_of(record.members);
  QUORATE_CHECK(check_present(client.roster(), snapshot, members,
                              "a refresh needs every member, but signing still works; to continue "
                              "without a member, use `quorate root reshare`"));
  const auto lost = std::ranges::find_if(
      members, [&](const auto& node) { return !snapshot.has_share(node, record); });
  if (lost == members.end()) return Done{};
  const std::string node = node_name(client.roster(), *lost);
  const rpc::DescribedRoot* root = snapshot.root_at(*lost, record);
  if (root != nullptr && root->state == wire::RootState::retired) {
    return command_error({Code::root_retired, record.root + " is retired at " + node});
  }
  return command_error(
      {Code::share_missing, node + " has no share of " + record.root + " in its current epoch"},
      "`quorate root repair " + record.root + " --lost " + node + "` gives every member a new one");
}

// What the members that answer say of a root's next refresh.
struct Schedule {
  bool is_wanted = false;   // by at least one member
  bool is_overdue = false;  // the shares are twice as old as some member wants
  bool is_overdue_everywhere = true;
  bool is_under_way = false;
  std::uint64_t due = 0;  // the time from which all members take part
  Identities unwilling{};
};

Schedule schedule_of(const QuorumSnapshot& snapshot, const EpochRecord& record) {
  Schedule schedule;
  for (const ed25519::Point& node : identities_of(record.members)) {
    const rpc::DescribedRoot* root = snapshot.root_at(node, record);
    if (!snapshot.has_share(node, record)) continue;
    const rpc::Description& description = *snapshot.of(node);
    if (root->lifecycle.refresh_due == 0) schedule.unwilling.push_back(node);
    schedule.is_wanted = schedule.is_wanted || root->lifecycle.refresh_due != 0;
    schedule.due = std::max(schedule.due, root->lifecycle.refresh_due);
    const bool is_overdue =
        description.refresh_every_s != 0 &&
        now_s() >= root->lifecycle.not_before +
                       2 * std::max(description.refresh_every_s, ceremony::timed_refresh_window_s);
    schedule.is_overdue = schedule.is_overdue || is_overdue;
    schedule.is_overdue_everywhere = schedule.is_overdue_everywhere && is_overdue;
    schedule.is_under_way = schedule.is_under_way ||
                            std::ranges::any_of(description.ceremonies, [&](const auto& described) {
                              return described.proposal.kind == ceremony::Kind::refresh &&
                                     described.proposal.base == record.members &&
                                     described.proposal.root == record.root &&
                                     described.state != wire::CeremonyState::aborted &&
                                     described.state != wire::CeremonyState::spoiled;
                            });
  }
  return schedule;
}

TimedRefresh run_timer(Client& client, QuorumSnapshot& snapshot, const std::string& name,
                       const RefreshParams& params) {
  if (std::ranges::count(params.excepted, name) > 0)
    return {RefreshState::no_timer, "left out by --except"};
  const CommandResult<ceremony::Base> base = find_base(client, snapshot, name);
  if (!base) return {RefreshState::overdue, base.error().what};
  const EpochRecord& record = base->record;

  const Identities members = identities_of(record.members);
  if (std::ranges::none_of(members,
                           [&](const auto& node) { return snapshot.of(node) != nullptr; })) {
    return {RefreshState::overdue, "none of its members answers"};
  }
  const Schedule schedule = schedule_of(snapshot, record);
  const RefreshState late = schedule.is_overdue ? RefreshState::overdue : RefreshState::postponed;
  if (!schedule.is_wanted)
    return {RefreshState::no_timer, "no member has a share and `refresh_every` in its node.toml"};
  if (now_s() < schedule.due && !schedule.is_under_way) {
    return {schedule.is_overdue ? late : RefreshState::not_due,
            "all members take part from " + ceremony::format_minute(schedule.due)};
  }
  if (!schedule.unwilling.empty()) {
    return {late, "no `refresh_every` in the node.toml of " +
                      names_of(client.roster(), schedule.unwilling)};
  }
  // Old clients only delay it: otherwise one that never upgrades could block refreshes for ever.
  const CommandResult<Done> clients = check_old_clients(snapshot, record, params.left_behind);
  if (!clients && !schedule.is_overdue_everywhere) return {late, clients.error().what};
  const CommandResult<EpochRecord> next = lead_refresh(client, snapshot, *base, std::nullopt);
  if (!next) return {late, next.error().what};
  if (!clients)
    client.observer().warn("warning: the refresh was overdue and went ahead, although " +
                           clients.error().what);
  return {RefreshState::refreshed, "epoch " + std::to_string(next->members.epoch)};
}

}  // namespace

CommandResult<std::vector<TimedRefresh>> refresh_due_roots(Client& client,
                                                           const RefreshParams& params) {
  QUORATE_TRY(QuorumSnapshot snapshot, take_snapshot(client));
  std::vector<EpochRecord> roots;
  if (params.name.empty()) {
    QUORATE_CHECK(client.learn_roots(snapshot.answers));
    QUORATE_TRY(roots, client.known_roots().list());
  } else {
    QUORATE_TRY(roots.emplace_back(), client.root(params.name));
  }
  if (roots.empty())
    return command_error({Code::too_few_nodes, "no root is known here, and the nodes show none"});
  std::vector<TimedRefresh> runs;
  for (const EpochRecord& root : roots)
    runs.emplace_back(run_timer(client, snapshot, root.root, params)).root = root.root;
  return runs;
}

CommandResult<EpochRecord> refresh_root(Client& client, const RefreshParams& params) {
  QUORATE_TRY(QuorumSnapshot snapshot, take_snapshot(client));
  QUORATE_TRY(const ceremony::Base base, find_base(client, snapshot, params.name));
  QUORATE_CHECK(check_all_have_shares(client, snapshot, base.record));
  QUORATE_CHECK(check_old_clients(snapshot, base.record, params.left_behind));
  return lead_refresh(client, snapshot, base, params.signers);
}

CommandResult<EpochRecord> lead_refresh(Client& client, const QuorumSnapshot& snapshot,
                                        ceremony::Base base,
                                        const std::optional<Signers>& signers) {
  QUORATE_CHECK(check_all_have_shares(client, snapshot, base.record));
  base.beyond = snapshot.bounds(base.record.root, identities_of(base.record.members));
  const auto propose = signers ? ceremony::propose_refresh : ceremony::propose_timed_refresh;
  SystemEntropy entropy;
  QUORATE_TRY(const ceremony::Proposal proposal, propose(base, now_s(), entropy));
  return lead_ceremony(client, snapshot, {proposal, signers});
}

}  // namespace quorate::operations
