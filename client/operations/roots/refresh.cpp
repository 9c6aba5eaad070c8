// quorate root refresh: by hand, and --due by a timer.

#include "client/operations/roots/refresh.h"

#include <algorithm>

#include "client/cli/root/format_root.h"
#include "crypto/base/system_entropy.h"
#include "proto/ceremony/format.h"
#include "proto/ceremony/limits.h"

namespace quorate::cli {

using ceremony::EpochRecord;

namespace {

struct RefreshArguments {
  std::string name;
  bool only_due = false;
  std::vector<std::string> left_behind;
  std::vector<std::string> excepted;
  Signers signers;
};

CommandResult<Done> check_all_have_shares(const Client& client, const Survey& survey,
                                          const EpochRecord& record) {
  const Identities members = identities_of(record.members);
  QUORATE_CHECK(check_present(client, survey, members,
                              "a refresh needs every member, and signing goes on meanwhile; "
                              "`quorate root reshare` does without one"));
  const auto lost = std::ranges::find_if(
      members, [&](const auto& node) { return !survey.has_share(node, record); });
  if (lost == members.end()) return Done{};
  const std::string node = node_name(client.roster(), *lost);
  const driver::DescribedRoot* root = survey.root_at(*lost, record);
  if (root != nullptr && root->state == "retired") {
    return command_error({Code::root_retired, record.root + " is retired at " + node});
  }
  return command_error(
      {Code::share_missing, node + " has no share of " + record.root + " in its present epoch"},
      "`quorate root repair " + record.root + " --lost " + node + "` gives every member a new one");
}

// What the members that answer say of a root's next refresh.
struct Schedule {
  bool is_wanted = false;   // by one of them
  bool is_overdue = false;  // at one of them the shares are twice as old as it wants
  bool is_overdue_at_all = true;
  bool is_under_way = false;
  std::uint64_t due = 0;  // at the last
  Identities unwilling{};
};

Schedule schedule_of(const Survey& survey, const EpochRecord& record) {
  Schedule schedule;
  for (const ed25519::Point& node : identities_of(record.members)) {
    const driver::DescribedRoot* root = survey.root_at(node, record);
    if (!survey.has_share(node, record)) continue;
    const driver::Description& said = *survey.of(node);
    if (root->life.refresh_due == 0) schedule.unwilling.push_back(node);
    schedule.is_wanted = schedule.is_wanted || root->life.refresh_due != 0;
    schedule.due = std::max(schedule.due, root->life.refresh_due);
    const bool is_overdue =
        said.refresh_every_s != 0 &&
        now_s() >= root->life.not_before +
                       2 * std::max(said.refresh_every_s, ceremony::timed_refresh_window_s);
    schedule.is_overdue = schedule.is_overdue || is_overdue;
    schedule.is_overdue_at_all = schedule.is_overdue_at_all && is_overdue;
    schedule.is_under_way =
        schedule.is_under_way || std::ranges::any_of(said.ceremonies, [&](const auto& one) {
          return one.proposal.kind == ceremony::Kind::refresh &&
                 one.proposal.base == record.members && one.proposal.root == record.root &&
                 one.state != "aborted" && one.state != "spoiled";
        });
  }
  return schedule;
}

struct TimersRun {
  std::string state;  // refreshed, not_due, no_timer, postponed, overdue
  std::string reason{};
};

TimersRun run_timer(Client& client, Survey& survey, const std::string& name,
                    const RefreshArguments& arguments) {
  if (std::ranges::count(arguments.excepted, name) > 0) return {"no_timer", "left out by --except"};
  const CommandResult<ceremony_leader::Base> base = find_base(client, survey, name);
  if (!base) return {"overdue", base.error().what};
  const EpochRecord& record = base->record;

  const Identities members = identities_of(record.members);
  if (std::ranges::none_of(members, [&](const auto& node) { return survey.of(node) != nullptr; })) {
    return {"overdue", "none of its members answers"};
  }
  const Schedule schedule = schedule_of(survey, record);
  const std::string late = schedule.is_overdue ? "overdue" : "postponed";
  if (!schedule.is_wanted)
    return {"no_timer", "no member has a share and `refresh_every` in its node.toml"};
  if (now_s() < schedule.due && !schedule.is_under_way) {
    return {schedule.is_overdue ? late : "not_due",
            "all members take part from " + ceremony::format_minute(schedule.due)};
  }
  if (!schedule.unwilling.empty()) {
    return {late, "no `refresh_every` in the node.toml of " +
                      names_of(client.roster(), schedule.unwilling)};
  }
  // A client that stays old on purpose would else stop it for good.
  const CommandResult<Done> clients = check_old_clients(survey, record, arguments.left_behind);
  if (!clients && !schedule.is_overdue_at_all) return {late, clients.error().what};
  const CommandResult<EpochRecord> next = refresh_root(client, survey, *base, std::nullopt);
  if (!next) return {late, next.error().what};
  if (!clients) client.observer().warn("warning: waited no longer, though " + clients.error().what);
  return {"refreshed", "epoch " + std::to_string(next->members.epoch)};
}

CommandResult<Exit> refresh_what_is_due(Client& client, Survey& survey,
                                        const RefreshArguments& arguments) {
  std::vector<EpochRecord> roots;
  if (arguments.name.empty()) {
    QUORATE_CHECK(client.learn_roots(survey.answers));
    QUORATE_TRY(roots, client.known_roots().list());
  } else {
    QUORATE_TRY(roots.emplace_back(), client.root(arguments.name));
  }
  if (roots.empty())
    return command_error({Code::too_few_nodes, "no root is known here, and the nodes show none"});
  std::string words;
  Json runs = Json::array();
  Exit exit = Exit::done;
  for (const EpochRecord& root : roots) {
    const TimersRun run = run_timer(client, survey, root.root, arguments);
    if (run.state == "overdue") exit = Exit::too_few;
    words += padded(root.root, 12) + " " + padded(run.state, 10) + " " + run.reason + "\n";
    runs.push_back({{"name", root.root}, {"state", run.state}, {"reason", run.reason}});
  }
  console_of(client).result(words, {{"roots", runs}});
  return exit;
}

CommandResult<Exit> run_refresh(const RefreshArguments& arguments, const Common& common,
                                const Console& console) {
  if (arguments.name.empty() && !arguments.only_due) {
    return usage("name the root to refresh, or say --due", "`quorate root list` shows the roots");
  }
  QUORATE_TRY(Client client, Client::open(common, console));
  QUORATE_TRY(Survey survey, take_survey(client));
  if (arguments.only_due) return refresh_what_is_due(client, survey, arguments);
  QUORATE_TRY(const ceremony_leader::Base base, find_base(client, survey, arguments.name));
  QUORATE_CHECK(check_all_have_shares(client, survey, base.record));
  QUORATE_CHECK(check_old_clients(survey, base.record, arguments.left_behind));
  QUORATE_TRY(const EpochRecord record, refresh_root(client, survey, base, arguments.signers));
  console.result(format_root(client, record), json_of(client, record));
  return Exit::done;
}

}  // namespace

CommandResult<EpochRecord> refresh_root(Client& client, const Survey& survey,
                                        ceremony_leader::Base base,
                                        const std::optional<Signers>& signers) {
  QUORATE_CHECK(check_all_have_shares(client, survey, base.record));
  base.beyond = survey.beyond(base.record.root, identities_of(base.record.members));
  const auto propose =
      signers ? ceremony_leader::propose_refresh : ceremony_leader::propose_timed_refresh;
  SystemEntropy entropy;
  QUORATE_TRY(const ceremony::Proposal proposal, propose(base, now_s(), entropy));
  return lead_ceremony(client, survey, {proposal, signers});
}

void add_root_refresh(CLI::App& root, Chosen& chosen) {
  CLI::App& command =
      add_command(root, "refresh", "New shares of the same key for the same members",
                  "  quorate root refresh releases\n  quorate root refresh --due");
  const auto common = add_common(command, Nodes::asked, usual_timeout_s);
  const auto arguments = std::make_shared<RefreshArguments>();
  add_text(command, {"NAME", "the root"}, Need::optional, arguments->name);
  add_flag(command,
           {"--due",
            "for a timer: the roots whose shares are older than the nodes' `refresh_every`,"
            " without an administrator"},
           arguments->only_due);
  add_list(
      command,
      {"--except", "with --due: roots to pass over, such as those with an RSA share inside a token",
       "A,B,..."},
      Need::optional, arguments->excepted);
  add_leave_behind(command, arguments->left_behind);
  add_administrators(command, arguments->signers);
  choose(command, chosen, common, [arguments](const Common& all, const Console& console) {
    return run_refresh(*arguments, all, console);
  });
}

}  // namespace quorate::cli
