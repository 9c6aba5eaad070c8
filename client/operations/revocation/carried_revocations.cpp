#include "client/operations/revocation/carried_revocations.h"

#include <algorithm>

#include "client/operations/revocation/list_keeper.h"
#include "proto/statement/x509.h"

namespace quorate::operations {

using statement::RevocationEntry;

namespace {

CommandResult<Done> check_held_by_all(ListRoot& root, const std::vector<ed25519::Point>& members) {
  std::vector<nodes::Node> asked = root.lists->nodes().all();
  std::erase_if(asked, [&](const nodes::Node& node) {
    return std::ranges::count(members, node.identity) == 0;
  });
  if (asked.size() < members.size())
    return usage("every member of the root must get the old revocations, but some are not asked",
                 "leave out --nodes");
  CommandError lacking{
      Exit::too_few, std::string(name(Code::too_few_nodes)),
      "not every member holds the list with the old revocations",
      "each node must be running, and must heed the revocation root (`quorate-node "
      "list trust`); then run the command again"};
  const statement::RootId& root_id = root.record.root_id();
  const statement::Hash& document = root.lists->lists().newest(root_id).front()->document;
  for (const nodes::Node& node : asked) {
    const revocation::Shown& shown = root.lists->exchange().shown(node, root_id);
    if (shown.newest.contains(document)) continue;
    const Error why =
        shown.problem.value_or(Error{Code::field_not_allowed, "it holds another list"});
    lacking.nodes.push_back({node.name, std::string(name(why.code)), why.message});
  }
  if (lacking.nodes.empty()) return Done{};
  return Unexpected(std::move(lacking));
}

}  // namespace

CommandResult<Done> enter_old_revocations(Client& client, const OldRevocations& old) {
  if (old.serials.empty()) return Done{};
  const std::uint64_t until = std::min(old.until, now_s() + statement::longest_entry_life_s);
  if (until <= now_s())
    return usage("the old revocations would be dropped at once, because their end is in the past");
  QUORATE_TRY(ListRoot root, fetch_lists(client, old.list_root));
  const revocation::Entries& listed = root.lists->lists().entries(root.record.root_id());
  revocation::Goal goal{{}, {}, revocation::Goal::Signing::when_needed};
  for (const x509::Serial& serial : old.serials) {
    RevocationEntry entry{statement::RevocationType::person, until,
                          statement::entry_value({old.root_id, serial})};
    if (!certificate_in(entry))
      return usage(entry.value + " can't go on a list: a serial has 1 to 20 bytes");
    // An end that is counted from now moves with each run, so up to a day later is no change.
    const std::uint64_t held_until = listed.find(entry.type, entry.value).until;
    if (held_until == 0 || held_until + x509::day_s < until)
      goal.entries.push_back(std::move(entry));
  }
  KeptRun run = run_keeper(client, root, std::move(goal), {{}, old.profile, old.credentials}, {});
  if (run.failure) return Unexpected(*std::move(run.failure));
  if (!run.outcome.without_room.empty())
    return Unexpected(*explain_shortfall(run.outcome, root.record.root));
  return check_held_by_all(root, old.members);
}

}  // namespace quorate::operations
