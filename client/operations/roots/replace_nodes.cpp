#include "client/operations/roots/replace_nodes.h"

#include <algorithm>
#include <map>

#include "client/home/roster_updates.h"
#include "client/operations/audit/ledgers.h"
#include "client/operations/base/roster_changes.h"
#include "client/operations/roots/reshare.h"
#include "client/operations/trust/propose_bundle.h"
#include "crypto/base/hex.h"
#include "crypto/base/printable.h"
#include "proto/statement/statement.h"

namespace quorate::operations {
namespace {

struct TypedReplacements {
  std::vector<Replacement> all;
  std::vector<NodeEntries> files;
};

// A node that has left may be gone from the roster, and is then shown by the beginning of its key.
CommandResult<ed25519::Point> typed_leaver(const Client& client, const std::string& typed,
                                           const std::vector<EpochRecord>& pinned) {
  if (const home::RosterNode* const node = client.roster().find(typed)) return node->identity;
  for (const EpochRecord& record : pinned) {
    for (const ed25519::Point& member : identities_of(record.members)) {
      if (node_name(client.roster(), member) == typed) return member;
    }
  }
  QUORATE_TRY(const home::Roster written, home::load_roster(client.home().roster()));
  const home::Learned learned = home::load_learned(client.home(), written);
  if (const auto found = learned.removed.find(typed); found != learned.removed.end())
    return found->second;
  return usage("--replace names \"" + printable(typed) + "\", which is not in the roster",
               "`quorate root show ROOT` shows a root's members as --replace takes them");
}

CommandResult<ed25519::Point> typed_newcomer(const Client& client, const std::string& typed,
                                             std::vector<NodeEntries>& files) {
  if (const home::RosterNode* const node = client.roster().find(typed)) return node->identity;
  if (!home::is_there(typed)) {
    return usage("\"" + printable(typed) + "\" is neither a node of the roster nor a file",
                 "give the card that `quorate-node card DIR` writes on the new node's machine");
  }
  QUORATE_TRY(NodeEntries entries, read_node_entries(typed));
  if (entries.nodes.size() != 1)
    return usage(printable(typed) + " must be the card of exactly one node, but lists " +
                 std::to_string(entries.nodes.size()));
  files.push_back(std::move(entries));
  return files.back().nodes.front().identity;
}

CommandResult<TypedReplacements> typed_replacements(const Client& client,
                                                    const std::vector<std::string>& arguments,
                                                    const std::vector<EpochRecord>& pinned) {
  TypedReplacements typed;
  std::set<ed25519::Point> named;
  for (const std::string& argument : arguments) {
    const std::size_t mark = argument.find('=');
    if (mark == std::string::npos || mark == 0 || mark + 1 == argument.size())
      return usage("--replace takes OLD=NEW, not \"" + printable(argument) + "\"",
                   "such as --replace charlie=delta.card");
    QUORATE_TRY(const ed25519::Point leaves,
                typed_leaver(client, argument.substr(0, mark), pinned));
    QUORATE_TRY(const ed25519::Point comes,
                typed_newcomer(client, argument.substr(mark + 1), typed.files));
    if (!named.insert(leaves).second || !named.insert(comes).second)
      return usage("--replace names a node twice",
                   "each node may appear only once, as OLD or as NEW");
    typed.all.push_back({leaves, comes});
  }
  return typed;
}

CommandResult<Done> add_newcomers(Client& client, const TypedReplacements& typed) {
  if (typed.files.empty()) return Done{};
  QUORATE_TRY(const std::vector<RosterChange> changes, add_nodes(client, {typed.files}));
  for (const auto& [kind, node] : changes) {
    if (kind == RosterChange::What::unchanged) continue;
    client.observer().note("the roster now has " + node.name + " at " + node.address.text() +
                           ", identity " + to_hex(node.identity.bytes()));
  }
  return Done{};
}

std::optional<CommandError> failure_of_unproven(const Client& client, const UnprovenRoots& roots) {
  if (!roots.doubtful.empty())
    client.observer().warn(
        "warning: each of these roots is known only to the node named with it, so it is not "
        "reshared and keeps its "
        "members: " +
        joined(roots.doubtful));
  if (roots.likely.empty()) return std::nullopt;
  return command_error({Code::too_few_nodes,
                        "too few nodes vouch for these roots, so they keep their members: " +
                            joined(roots.likely)},
                       "run the same command again when their members answer, or in a home that "
                       "knows them")
      .value();
}

ReshareParams reshare_of(const Client& client, const ReplaceParams& params,
                         const RootsToChange::Root& root) {
  ReshareParams reshare;
  reshare.name = root.record.root;
  reshare.threshold = root.record.members.threshold;
  for (const ed25519::Point& node : root.members)
    reshare.members.push_back(node_name(client.roster(), node));
  reshare.left_behind = params.left_behind;
  reshare.signers = params.signers;
  reshare.is_without_handover = params.is_without_handover;
  reshare.is_one_of_several = true;
  return reshare;
}

// The first failure is the command's; the others are shown as well, unless they say the same.
void report_failure(const Client& client, ReplacedNodes& out, CommandError reason) {
  if (!out.failure) {
    out.failure = std::move(reason);
  } else if (reason.what != out.failure->what) {
    client.observer().explain(reason);
  }
}

CommandResult<CeremonyParams> prepare_root(Client& client, const ReplaceParams& params,
                                           QuorumSnapshot& snapshot,
                                           const RootsToChange::Root& root) {
  QUORATE_TRY(const ceremony::Base base, find_base(client, snapshot, root.record.root));
  return prepare_reshare(client, reshare_of(client, params, root), snapshot, base);
}

CommandResult<Done> settle_root(Client& client, const QuorumSnapshot& snapshot,
                                const EpochRecord& record, ReplacedNodes& out) {
  QUORATE_CHECK(settle_reshare(client, snapshot, record));
  // The earlier run may have ended between the hand-over and this.
  for (std::string& item : republish(client, record)) out.undelivered.insert(std::move(item));
  return Done{};
}

CommandResult<Done> reshare_each(Client& client, ReplaceParams& params, QuorumSnapshot& snapshot,
                                 const RootsToChange& wanted, ReplacedNodes& out) {
  std::vector<CeremonyParams> plans;
  std::vector<std::size_t> indexes;  // of each plan in `wanted`, and in `out`
  for (const RootsToChange::Root& root : wanted.roots) {
    out.roots.push_back({root.record, ReplacedNodes::State::failed});
    if (root.is_done) {
      const CommandResult<Done> settled = settle_root(client, snapshot, root.record, out);
      if (settled) out.roots.back().state = ReplacedNodes::State::done_before;
      if (!settled) report_failure(client, out, settled.error());
    } else if (CommandResult<CeremonyParams> plan = prepare_root(client, params, snapshot, root)) {
      plans.push_back(*std::move(plan));
      indexes.push_back(out.roots.size() - 1);
    } else {
      report_failure(client, out, plan.error());
    }
  }
  QUORATE_TRY(std::vector<OpenCeremony> opened,
              open_ceremonies(client, snapshot, plans, params.signers));
  const auto lead = [&](std::size_t index) -> CommandResult<Done> {
    const std::size_t position = indexes[index];
    const ReshareParams reshare = reshare_of(client, params, wanted.roots[position]);
    QUORATE_TRY(Reshared done, reshare_root(client, reshare));
    client.observer().note(reshare.name + " is now held by " + joined(reshare.members));
    out.undelivered.insert(done.undone.begin(), done.undone.end());
    out.roots[position] = {std::move(done.record), ReplacedNodes::State::reshared};
    return Done{};
  };
  wait_for_operators(client, snapshot, params.signers, opened, params.wait_policy, lead);
  if (auto failure = failure_of(client, opened)) report_failure(client, out, *std::move(failure));
  return Done{};
}

CommandResult<std::set<ed25519::Point>> spared_leavers(const Client& client,
                                                       const ReplaceParams& params,
                                                       const TypedReplacements& typed,
                                                       const std::vector<EpochRecord>& pinned) {
  std::set<ed25519::Point> spared;
  for (const std::string& argument : params.without_ledger) {
    const CommandResult<ed25519::Point> node = typed_leaver(client, argument, pinned);
    if (!node || std::ranges::count(typed.all, *node, &Replacement::leaves) == 0)
      return usage("--without-ledger names \"" + printable(argument) +
                   "\", which is not an OLD in --replace OLD=NEW");
    spared.insert(*node);
  }
  return spared;
}

// Returns the members of the changed roots that did not get the cards. Of other nodes it warns.
std::vector<std::string> bring_new_cards(Client& client, const TypedReplacements& typed,
                                         const ReplacedNodes& out) {
  std::vector<encoding::Signed> cards;
  for (const NodeEntries& file : typed.files)
    cards.insert(cards.end(), file.cards.begin(), file.cards.end());
  std::vector<std::string> members;
  std::vector<std::string> others;
  for (const std::string& silent : bring_cards(client, cards)) {
    const home::RosterNode* const node = client.roster().find(silent);
    if (node == nullptr || std::ranges::count(typed.all, node->identity, &Replacement::leaves) > 0)
      continue;
    const bool is_member = std::ranges::any_of(out.roots, [&](const ReplacedNodes::Root& root) {
      return root.record.members.find(node->identity) != nullptr;
    });
    (is_member ? members : others).push_back(silent);
  }
  if (!others.empty())
    client.observer().warn("warning: these nodes can't tell clients of the new members yet: " +
                           joined(others) + "; run `quorate status` when they answer");
  return members;
}

// Returns the leavers, but for the spared ones, whose ledgers were not copied to their ends.
std::vector<std::string> copy_ledgers(const Client& client, const TypedReplacements& typed,
                                      const std::set<ed25519::Point>& spared) {
  std::vector<std::string> leavers;
  for (const Replacement& replacement : typed.all) {
    if (const home::RosterNode* node = client.roster().find(replacement.leaves))
      leavers.push_back(node->name);
  }
  if (leavers.empty()) return {};
  std::vector<std::string> lacking = pull_ledgers_of(client, leavers);
  std::erase_if(lacking, [&](const std::string& leaver) {
    return spared.contains(client.roster().find(leaver)->identity);
  });
  return lacking;
}

// What follows the ceremonies. Returns what is left undone.
std::vector<CommandError> finish_moving(Client& client, const TypedReplacements& typed,
                                        const std::set<ed25519::Point>& spared,
                                        const ReplacedNodes& out) {
  std::vector<CommandError> undone;
  const auto leave = [&](std::string message, std::string next) {
    undone.push_back(
        command_error({Code::too_few_nodes, std::move(message)}, std::move(next)).value());
  };
  if (!out.undelivered.empty())
    leave("the new members may lack " + joined(out.undelivered),
          "run the same command again when all members answer");
  if (const auto silent = bring_new_cards(client, typed, out); !silent.empty())
    leave("these members did not accept the new card, and can't tell clients about it: " +
              joined(silent),
          "run the same command again when they answer");
  if (const auto lacking = copy_ledgers(client, typed, spared); !lacking.empty()) {
    const std::string names = joined(lacking, ",");
    std::string message;
    for (const std::string& leaver : lacking) message += shortfall_of_copy(client, leaver) + "; ";
    leave(
        message +
            "`quorate revoke` needs a departing node's ledger for a year, or for ten if "
            "certificates last longer",
        "while it still runs: `quorate audit pull --nodes " + names +
            "`, as a client with the role auditor; if it is gone for good, add --without-ledger " +
            names + " to this command");
  }
  return undone;
}

CommandResult<Done> name_members_in_bundle(Client& client, const ReplaceParams& params,
                                           ReplacedNodes& out) {
  QUORATE_TRY(const bool has_bundles, follow_own_bundles(client));
  if (!has_bundles) return Done{};
  RenewBundleParams renewal;
  renewal.when = RenewBundleParams::When::outdated;
  renewal.credentials = params.signers.credentials(client.home(), params.credentials);
  QUORATE_TRY(const std::optional<PublishedBundle> bundle, renew_bundle(client, renewal));
  if (bundle) out.bundle = bundle->version;
  return Done{};
}

}  // namespace

CommandResult<RootsToChange> roots_to_change(const home::Roster& roster,
                                             const QuorumSnapshot& snapshot,
                                             const std::vector<EpochRecord>& pinned,
                                             const std::vector<Replacement>& replacements) {
  RootsToChange out;
  std::set<ed25519::Point> used;
  for (const EpochRecord& record : pinned) {
    if (is_retired(roster, snapshot, record)) continue;
    RootsToChange::Root root{record, identities_of(record.members), true};
    bool is_concerned = false;
    for (const Replacement& replacement : replacements) {
      const bool has_leaver = record.members.find(replacement.leaves) != nullptr;
      const bool has_newcomer = record.members.find(replacement.comes) != nullptr;
      if (has_leaver && has_newcomer)
        return usage(node_name(roster, replacement.comes) + " is a member of " + record.root +
                         " already, so it can't take the place of " +
                         node_name(roster, replacement.leaves),
                     "`quorate root reshare " + record.root +
                         " --threshold T --members A,B,...` gives that root any members");
      if (!has_leaver && !has_newcomer) continue;
      is_concerned = true;
      used.insert(replacement.leaves);
      root.is_done = root.is_done && !has_leaver;
      std::ranges::replace(root.members, replacement.leaves, replacement.comes);
    }
    if (is_concerned) out.roots.push_back(std::move(root));
  }
  for (const Replacement& replacement : replacements) {
    if (!used.contains(replacement.leaves))
      return usage(node_name(roster, replacement.leaves) + " holds no share that could be replaced",
                   "`quorate status` shows the roots and their members");
  }
  std::stable_partition(out.roots.begin(), out.roots.end(), [](const RootsToChange::Root& root) {
    return fits_purpose(statement::Kind::revocation, root.record.purpose);
  });
  return out;
}

UnprovenRoots unproven_roots(const home::Roster& roster, const QuorumSnapshot& snapshot,
                             const std::vector<EpochRecord>& pinned,
                             const std::vector<Replacement>& replacements) {
  const auto leaves = [&](const ed25519::Point& node) {
    return std::ranges::count(replacements, node, &Replacement::leaves) > 0;
  };
  const auto is_silent = [&](const ed25519::Point& node) {
    const home::RosterNode* const known = roster.find(node);
    return known != nullptr && !known->is_retired && !leaves(node) && snapshot.of(node) == nullptr;
  };
  const auto is_unproven = [&](const rpc::DescribedRoot& root) {
    return root.state != wire::RootState::retired && root.state != wire::RootState::removed &&
           std::ranges::any_of(identities_of(root.record.members), leaves) &&
           std::ranges::count(pinned, root.record.root_id(), &EpochRecord::root_id) == 0;
  };
  std::map<ByteArray<32>, std::set<ed25519::Point>> describing;
  for (const auto& [node, description] : snapshot.answers) {
    if (!description) continue;
    for (const rpc::DescribedRoot& root : description->roots) {
      if (is_unproven(root)) describing[root.record.root_id()].insert(node.identity);
    }
  }
  UnprovenRoots out;
  for (const auto& [node, description] : snapshot.answers) {
    if (!description || leaves(node.identity)) continue;
    for (const rpc::DescribedRoot& root : description->roots) {
      if (!is_unproven(root)) continue;
      if (describing[root.record.root_id()].size() > 1 ||
          std::ranges::any_of(identities_of(root.record.members), is_silent)) {
        out.likely.insert(root.record.root);
      } else {
        out.doubtful.insert(root.record.root + " (" + node.name + ")");
      }
    }
  }
  return out;
}

CommandResult<ReplacedNodes> replace_nodes(Client& client, ReplaceParams params) {
  if (!client.options().nodes.empty())
    return usage("--replace can't take --nodes: every member of each root has to be asked");
  QUORATE_TRY(QuorumSnapshot snapshot, take_snapshot(client));
  QUORATE_CHECK(client.learn_roots(snapshot.answers));
  if (!params.root.empty()) QUORATE_CHECK(client.newest_root(params.root, snapshot.answers));
  QUORATE_TRY(std::vector<EpochRecord> pinned, client.roots());
  if (pinned.empty()) {
    Identities all;
    for (const rpc::NodeDescription& answer : snapshot.answers) all.push_back(answer.node.identity);
    QUORATE_CHECK(check_present(client.roster(), snapshot, all,
                                "`quorate status` shows which nodes answer, and what is wrong"));
  }
  QUORATE_TRY(const TypedReplacements typed,
              typed_replacements(client, params.replacements, pinned));
  QUORATE_TRY(const std::set<ed25519::Point> spared, spared_leavers(client, params, typed, pinned));
  const bool has_bundle_root =
      std::ranges::count(pinned, purpose(statement::Kind::bundle), &EpochRecord::purpose) > 0;
  if (!params.root.empty())
    std::erase_if(pinned,
                  [&](const EpochRecord& candidate) { return candidate.root != params.root; });
  QUORATE_TRY(const RootsToChange wanted,
              roots_to_change(client.roster(), snapshot, pinned, typed.all));
  QUORATE_CHECK(add_newcomers(client, typed));
  // Learning has brought certificates to nodes that were behind, and the roster may be longer.
  QUORATE_TRY(snapshot, take_snapshot(client));

  ReplacedNodes out;
  QUORATE_CHECK(reshare_each(client, params, snapshot, wanted, out));
  const auto has_succeeded = [](const ReplacedNodes::Root& root) {
    return root.state != ReplacedNodes::State::failed;
  };
  std::vector<CommandError> undone;
  if (std::ranges::any_of(out.roots, has_succeeded))
    undone = finish_moving(client, typed, spared, out);
  if (!out.failure && !params.skips_bundle && has_bundle_root) {
    if (const CommandResult<Done> named = name_members_in_bundle(client, params, out); !named) {
      out.failure = named.error();
      out.failure->what =
          "the roots have their new members, but no trust bundle says so: " + out.failure->what;
    }
  }
  for (CommandError& error : undone) report_failure(client, out, std::move(error));
  if (params.root.empty()) {
    const UnprovenRoots unproven = unproven_roots(client.roster(), snapshot, pinned, typed.all);
    if (auto failure = failure_of_unproven(client, unproven))
      report_failure(client, out, *std::move(failure));
  }
  return out;
}

}  // namespace quorate::operations
