#include "client/operations/roots/reshare.h"

#include <algorithm>
#include <functional>

#include "client/ceremony/handover.h"
#include "client/home/proposals.h"
#include "client/operations/audit/ledgers.h"
#include "client/operations/roots/certify.h"
#include "client/operations/roots/open_ceremonies.h"
#include "client/operations/trust/follow_trust.h"
#include "client/revocation/revoking.h"
#include "client/rpc/node_connections.h"
#include "crypto/base/hex.h"
#include "crypto/base/system_entropy.h"
#include "platform/text/display.h"
#include "platform/text/strings.h"
#include "proto/ceremony/handover.h"
#include "proto/statement/root_id.h"

namespace quorate::operations {

using ed25519::Point;

namespace {

// The members that answer, and any machine that has taken a lost member's name in the roster.
CommandResult<Identities> members_after_repair(const home::Roster& roster,
                                               const QuorumSnapshot& snapshot,
                                               const EpochRecord& record, const Identities& lost,
                                               const std::vector<Bytes>& unfinished,
                                               std::uint64_t now) {
  Identities members;
  std::size_t replaced = 0;
  for (const Point& node : identities_of(record.members)) {
    if (snapshot.of(node) != nullptr) members.push_back(node);
    if (roster.find(node) == nullptr) ++replaced;
  }
  for (const Point& node : lost) {
    if (record.members.find(node) != nullptr) continue;
    if (replaced-- == 0) {
      return usage(node_name(roster, node) + " is not a member of " + record.root,
                   "add new members with `quorate root reshare`");
    }
    members.push_back(node);
  }
  // A member that is away at the moment stays in a repair that operators have already accepted.
  for (const Bytes& body : unfinished) {
    const auto proposal = ceremony::decode_proposal(body);
    if (!proposal || proposal->root != record.root || now >= proposal->not_after) continue;
    const Identities before = identities_of(proposal->target);
    const auto belongs = [&](const Point& node) {
      return record.members.find(node) != nullptr || std::ranges::count(lost, node) > 0;
    };
    const auto is_in_it = [&](const Point& node) { return proposal->target.find(node) != nullptr; };
    if (std::ranges::all_of(before, belongs) && std::ranges::all_of(members, is_in_it))
      return before;
  }
  if (members.size() < record.members.threshold) return identities_of(record.members);
  return members;
}

CommandResult<Done> check_who_leaves(const home::Roster& roster, const QuorumSnapshot& snapshot,
                                     const ceremony::Proposal& proposal) {
  Identities old;
  for (const Point& node : identities_of(proposal.base)) {
    if (snapshot.of(node) != nullptr && absence_reason(roster, snapshot, node)) old.push_back(node);
  }
  if (old.size() < proposal.base.threshold) return Done{};
  return check_present(roster, snapshot, old,
                       "nodes of an older release keep their shares, and these are enough to sign");
}

Identities waiting_members(const QuorumSnapshot& snapshot, const EpochRecord& record) {
  Identities waiting = identities_of(record.members);
  std::erase_if(waiting, [&](const Point& node) {
    const rpc::DescribedRoot* root = snapshot.root_at(node, record);
    return root == nullptr || root->lifecycle.handovers.empty();
  });
  return waiting;
}

// Whether an earlier run of this command, from any home, got as far as the new epoch.
bool is_only_handover_left(const ReshareParams& params, const home::Roster& roster,
                           const QuorumSnapshot& snapshot, const EpochRecord& record) {
  if (params.is_without_handover || waiting_members(snapshot, record).empty()) return false;
  if (params.lost.empty()) {
    const auto members = identities_of(roster, params.members, "--members");
    return members && has_members(record.members, params.threshold, *members);
  }
  return std::ranges::all_of(params.lost, [&](const std::string& lost) {
    return snapshot.has_share(roster.find(lost)->identity, record);
  });
}

void forget_proposals_of(const Client& client, const EpochRecord& record,
                         const std::vector<Bytes>& unfinished) {
  for (const Bytes& body : unfinished) {
    const auto proposal = ceremony::decode_proposal(body);
    if (proposal && proposal->root == record.root && proposal->target == record.members)
      home::Proposals(client.home()).forget(id(*proposal));
  }
}

// The newest epoch with a member that `record` lacks. If `base` has none, an earlier run may have
// been cut off after its ceremony.
EpochRecord epoch_of_leavers(Client& client, const QuorumSnapshot& snapshot,
                             const EpochRecord& base, const EpochRecord& record) {
  const auto has_leaver = [&](const EpochRecord& epoch) {
    return std::ranges::any_of(epoch.members.members, [&](const ceremony::Member& member) {
      return record.members.find(member.identity) == nullptr;
    });
  };
  const auto quorum = client.quorum();
  if (has_leaver(base) || !quorum) return base;
  std::vector<rpc::Link*> answering;
  for (const rpc::NodeDescription& answer : snapshot.answers) {
    if (answer.description) answering.push_back((*quorum)->find(answer.node.identity));
  }
  TracedFrom traced_from;
  if (const auto fetched = fetch_root_histories(client, answering, traced_from); !fetched)
    client.observer().warn(fetched.error().what);
  std::vector<EpochRecord> past = client.known_roots().history(record).records;
  std::erase_if(past, std::not_fn(has_leaver));
  if (past.empty()) return base;
  return *std::ranges::max_element(
      past, [](const auto& candidate, const auto& other) { return is_newer(other, candidate); });
}

// Only they know which certificates they signed, and their machines may be switched off soon.
void pull_ledgers_of_leavers(Client& client, const QuorumSnapshot& snapshot,
                             const EpochRecord& base, const EpochRecord& record) {
  const bool signs_certificates = !record.terms.empty() || record.purpose.starts_with("ssh-");
  std::vector<home::RosterNode> others = client.roster().nodes;
  std::erase_if(others, [&](const home::RosterNode& node) {
    return record.members.find(node.identity) != nullptr;
  });
  if (!signs_certificates || others.empty()) return;
  const EpochRecord before = epoch_of_leavers(client, snapshot, base, record);
  std::vector<std::string> leavers;
  for (const home::RosterNode& node : others) {
    if (before.members.find(node.identity) != nullptr) leavers.push_back(node.name);
  }
  if (!leavers.empty()) pull_ledgers_of(client, leavers);
}

// Nodes of an older release know no hand-over, and get the lists and the certificate as before.
CommandResult<Done> welcome_members(Client& client, const EpochRecord& record, bool has_handover,
                                    std::vector<std::string>& undone) {
  CommandResult<Done> handed = Done{};
  if (has_handover) {
    if (auto done = hand_over(client, record.root); !done)
      handed = Unexpected(std::move(done).error());
  } else {
    client.observer().warn(
        "warning: the reshare ended with no hand-over, so new members may lack releases, "
        "revocations and retirements; run `quorate-node list trust` on each while it is stopped, "
        "then `quorate revoke "
        "--renew`, and repeat any retirement");
  }
  undone = republish(client, record);
  return handed;
}

std::string name_of_list_root(const Client& client, const statement::RootId& root_id) {
  for (const EpochRecord& record : client.roots().value_or(std::vector<EpochRecord>())) {
    if (record.root_id() == root_id) return record.root;
  }
  return to_hex(root_id);
}

// The reason, and what to type.
std::pair<std::string, std::string> describe(const Client& client,
                                             const ceremony::HandoverObstacle& obstacle,
                                             const std::string& root) {
  if (obstacle.list_root) {
    const std::string list_root =
        name_of_list_root(client, *statement::root_id_of(*obstacle.list_root));
    return {
        "too few members trust the revocation root " + list_root + " for this node to rely on them",
        "if that root is yours: write `" + obstacle.list_root->line(list_root) +
            "` to a file, and have the operator of " + obstacle.member.name +
            " stop it and run `quorate-node list trust DIR FILE`"};
  }
  if (obstacle.is_retirement) {
    return {"too few members have accepted a retirement or drill for this node to rely on them",
            "finish it with `quorate root retire " + root + "`, or take it back with --take-back"};
  }
  return {"too few of the current members can give it a hand-over note",
          "start the members that are down, and run `quorate root handover " + root +
              "`; if they are gone for good, --without-handover continues without their records"};
}

// Fails if more than `spared` of the members don't know afterwards what is revoked.
CommandResult<Done> bring_lists(Client& client, home::TrustStore& stored_trust,
                                const Identities& members, std::size_t spared) {
  QUORATE_TRY(statement::ListRoots list_roots, known_list_roots(client, stored_trust));
  QUORATE_TRY(const auto lists, HomeLists::open(client, stored_trust, std::move(list_roots)));
  QUORATE_CHECK(lists->exchange().gather());
  QUORATE_TRY(const std::vector<EpochRecord> roots, client.roots());
  CommandError out{Exit::too_few, CommandCode::too_few_holders, "",
                   "run the same command again when they answer"};
  std::vector<std::string> names;
  for (const home::Node& node : lists->nodes().all()) {
    if (std::ranges::count(members, node.identity) == 0) continue;
    const auto lacking = revocation::lacking_list(lists->exchange(), node, roots, now_s());
    if (!lacking) continue;
    const Error error = lists->exchange()
                            .shown(node, *lacking)
                            .problem.value_or(Error{Code::field_not_allowed,
                                                    "it does not hold the newest revocation list"});
    names.push_back(node.name);
    out.nodes.push_back({node.name, error.code, error.message});
    if (error.code != Code::unknown_root && error.code != Code::signature_invalid) continue;
    out.next =
        "`quorate root show " + name_of_list_root(client, *lacking) +
        " --format ssh > lists.pub`; the operator of each stops it and runs `quorate-node list "
        "trust DIR lists.pub`; then run the same command again";
  }
  if (names.empty()) return Done{};
  out.what = joined(names) + (names.size() == 1 ? " does" : " do") + " not know who is revoked";
  if (names.size() > spared) return Unexpected(std::move(out));
  client.observer().warn("warning: " + out.what +
                         ": continuing anyway; see `quorate-node list trust --help`");
  return Done{};
}

// Brings all nodes the bundles and lists. Fails with `too_few_holders` if one of `members` does not
// know afterwards what is revoked.
CommandResult<Done> publish_all_lists(Client& client, const Identities& members) {
  QUORATE_TRY(home::TrustStore stored_trust, home::TrustStore::open(client.home()));
  if (check_has_chain(stored_trust)) QUORATE_CHECK(sync_bundles(client, stored_trust));
  return bring_lists(client, stored_trust, members, 0);
}

// Fails, naming what is missing, unless the notes of the present members would count at each of
// `target`.
CommandResult<Done> check_handover_would_work(Client& client, const QuorumSnapshot& snapshot,
                                              const EpochRecord& base,
                                              const ceremony::MemberSet& target) {
  QUORATE_TRY(rpc::NodeConnections* const quorum, client.quorum());
  rpc::ConnectedNodes connected(*quorum, client.options().timeout());
  const auto obstacles =
      ceremony::try_notes(connected, rpc::snapshot_of({base}, snapshot.answers), base, target);
  if (obstacles.empty()) return Done{};
  CommandError out{
      Exit::refused, Code::note_invalid,
      "nothing was changed: after this reshare members could not learn what is revoked, "
      "and would sign nothing",
      ""};
  for (const ceremony::HandoverObstacle& obstacle : obstacles) {
    auto [reason, next] = describe(client, obstacle, base.root);
    out.nodes.push_back({obstacle.member.name, out.code, std::move(reason)});
    if (out.next.empty()) out.next = std::move(next);
  }
  return Unexpected(std::move(out));
}

}  // namespace

std::vector<std::string> republish(Client& client, const EpochRecord& record) {
  std::vector<std::string> undone;
  if (const auto published = publish_all_lists(client, identities_of(record.members)); !published) {
    client.observer().explain(published.error());
    undone.emplace_back("the revocation lists");
  }
  const CommandResult<Done> published = publish_again(client, record);
  if (published) return undone;
  client.observer().warn(
      "new members lack the root's certificate until the next `quorate root certify`: " +
      published.error().what);
  const bool has_none_yet = published.error().code == Code::evidence_missing;
  if (!has_none_yet) undone.push_back("the certificate of " + record.root);
  return undone;
}

CommandResult<CeremonyParams> plan_reshare(const ReshareParams& params, const home::Roster& roster,
                                           const QuorumSnapshot& snapshot, ceremony::Base base,
                                           const std::vector<Bytes>& unfinished, std::uint64_t now,
                                           Entropy& entropy) {
  const EpochRecord& record = base.record;
  QUORATE_TRY(Identities members, identities_of(roster, params.members, "--members"));
  QUORATE_TRY(const Identities lost, identities_of(roster, params.lost, "--lost"));
  if (!lost.empty()) {
    QUORATE_TRY(members, members_after_repair(roster, snapshot, record, lost, unfinished, now));
  }
  base.beyond = snapshot.bounds(record.root, members);
  base.beyond.epoch = std::max(base.beyond.epoch,
                               snapshot.bounds(record.root, identities_of(record.members)).epoch);
  const std::uint16_t threshold = lost.empty() ? params.threshold : record.members.threshold;
  QUORATE_TRY(auto proposal, propose_reshare(base, threshold, members, now, entropy));
  QUORATE_CHECK(
      check_present(roster, snapshot, members,
                    "every member of the new quorum must answer; those who leave need not"));
  QUORATE_CHECK(check_who_leaves(roster, snapshot, proposal));
  QUORATE_CHECK(check_old_clients(snapshot, record, params.left_behind));
  std::set<Point> without_share(lost.begin(), lost.end());
  if (!params.is_without_handover &&
      ceremony::is_possible(rpc::snapshot_of({}, snapshot.answers), record)) {
    ceremony::add_to(proposal);
    for (const Point& node : waiting_members(snapshot, record)) without_share.insert(node);
  }
  return CeremonyParams{proposal, params.signers, std::move(without_share)};
}

std::vector<std::string> pull_ledgers_of(const Client& client,
                                         const std::vector<std::string>& leavers) {
  ClientOptions options = client.options();
  options.nodes = leavers;
  options.record.reset();
  constexpr double max_wait_s = 20;
  options.timeout_s = std::min(options.timeout_s, max_wait_s);
  const auto warn = [&](const std::string& node, const std::string& reason) {
    client.observer().warn("warning: " + shortfall_of_copy(client, node) + ": " + reason);
  };
  CommandResult<Client> of_leavers = Client::open(options, client.observer());
  const auto pulled = of_leavers ? pull_ledgers(*of_leavers) : Unexpected(of_leavers.error());
  std::vector<std::string> lacking = leavers;
  if (!pulled) {
    for (const std::string& leaver : leavers) warn(leaver, pulled.error().what);
  }
  for (const PulledNode& node : pulled ? pulled->nodes : std::vector<PulledNode>()) {
    if (node.is_up_to_date) std::erase(lacking, node.node);
    if (node.problem) warn(node.node, node.problem->reason);
  }
  client.observer().note("whoever revokes needs the ledgers of " + joined(leavers) +
                         " for another year, or for ten if a certificate lasts over 366 days: "
                         "before those nodes are switched off, run `quorate audit "
                         "pull` in each home that revokes, or copy " +
                         display(client.home().audit()));
  return lacking;
}

CommandResult<CeremonyParams> prepare_reshare(Client& client, const ReshareParams& params,
                                              QuorumSnapshot& snapshot,
                                              const ceremony::Base& base) {
  QUORATE_TRY(const std::vector<Bytes> unfinished, home::Proposals(client.home()).unfinished());
  // A member that waits can't deal. If it can't be helped, the others may be enough.
  if (!waiting_members(snapshot, base.record).empty()) {
    (void)hand_over(client, params.name);
    QUORATE_TRY(snapshot, take_snapshot(client));
  }
  SystemEntropy entropy;
  QUORATE_TRY(CeremonyParams plan,
              plan_reshare(params, client.roster(), snapshot, base, unfinished, now_s(), entropy));
  if (ceremony::is_part_of(plan.proposal)) {
    // A member that lacks a batch could not give the list that names it.
    (void)client.learn_roots(snapshot.answers);
    if (const auto published = publish_all_lists(client, {}); !published)
      client.observer().warn(published.error().what);
    QUORATE_CHECK(check_handover_would_work(client, snapshot, base.record, plan.proposal.target));
  }
  return plan;
}

CommandResult<Done> settle_reshare(Client& client, const QuorumSnapshot& snapshot,
                                   const EpochRecord& record) {
  const Identities members = identities_of(record.members);
  QUORATE_CHECK(check_present(client.roster(), snapshot, members,
                              "run the same command again when they answer"));
  for (const Point& node : members) {
    if (snapshot.has_share(node, record)) continue;
    const std::string called = node_name(client.roster(), node);
    return command_error(
        {Code::too_few_nodes, called + " has no share of " + record.root + " in its newest epoch"},
        "`quorate status` says why; `quorate root repair " + record.root + " --lost " + called +
            "` gives it one");
  }
  QUORATE_TRY(const std::vector<Bytes> unfinished, home::Proposals(client.home()).unfinished());
  std::vector<std::string> warned_of;
  if (!waiting_members(snapshot, record).empty())
    QUORATE_CHECK(welcome_members(client, record, true, warned_of));
  forget_proposals_of(client, record, unfinished);
  return Done{};
}

CommandResult<Reshared> reshare_root(Client& client, const ReshareParams& params) {
  const bool is_repair = !params.lost.empty();
  if (is_repair && !client.options().nodes.empty())
    return usage("a repair can't take --nodes: a member that is not asked would lose its share");
  // A mistyped name is reported before any node is asked.
  QUORATE_CHECK(is_repair ? identities_of(client.roster(), params.lost, "--lost")
                          : identities_of(client.roster(), params.members, "--members"));
  QUORATE_TRY(QuorumSnapshot snapshot, take_snapshot(client));
  QUORATE_TRY(const ceremony::Base base, find_base(client, snapshot, params.name));
  QUORATE_TRY(const std::vector<Bytes> unfinished, home::Proposals(client.home()).unfinished());
  std::vector<std::string> undone;
  if (is_only_handover_left(params, client.roster(), snapshot, base.record)) {
    const CommandResult<Done> welcomed = welcome_members(client, base.record, true, undone);
    if (!params.is_one_of_several)
      pull_ledgers_of_leavers(client, snapshot, base.record, base.record);
    QUORATE_CHECK(welcomed);
    forget_proposals_of(client, base.record, unfinished);
    return Reshared{base.record, true, std::move(undone)};
  }
  QUORATE_TRY(const CeremonyParams plan, prepare_reshare(client, params, snapshot, base));
  if (params.signers.waits_for_operators) {
    ReshareParams accepted = params;
    QUORATE_TRY(accepted.signers, await_consent(client, snapshot, plan, params.signers));
    return reshare_root(client, accepted);  // days may have passed, so it checks everything again
  }
  const bool has_handover = ceremony::is_part_of(plan.proposal);
  QUORATE_TRY(EpochRecord record, lead_ceremony(client, snapshot, plan));
  const auto is_new = [&](const ceremony::Member& member) {
    return base.record.members.find(member.identity) == nullptr;
  };
  if (!params.is_one_of_several && std::ranges::any_of(record.members.members, is_new))
    client.observer().warn("a new member signs once its policy.toml has a profile for " +
                           record.root + ", for clients that have it in their roster.toml");
  const CommandResult<Done> welcomed = welcome_members(client, record, has_handover, undone);
  if (!params.is_one_of_several) pull_ledgers_of_leavers(client, snapshot, base.record, record);
  // The receivers of a rival reshare hold shares until they see this ceremony's certificate.
  Identities all;
  for (const home::RosterNode& node : client.roster().nodes) all.push_back(node.identity);
  if (snapshot.bounds(record.root, all).epoch > base.record.members.epoch) {
    QUORATE_TRY(snapshot, take_snapshot(client));
    (void)find_base(client, snapshot, record.root);
  }
  QUORATE_CHECK(welcomed);
  return Reshared{std::move(record), has_handover, std::move(undone)};
}

CommandResult<Done> check_founders_know_lists(Client& client, const QuorumSnapshot& snapshot,
                                              const ceremony::Proposal& proposal) {
  if (!proposal.makes_key() && proposal.kind != ceremony::Kind::import) return Done{};
  const Identities members = identities_of(proposal.target);
  const bool has_list_root = std::ranges::any_of(snapshot.answers, [](const auto& response) {
    return response.description && !response.description->health.lists.empty();
  });
  if (has_list_root) QUORATE_CHECK(client.learn_roots(snapshot.answers));
  QUORATE_TRY(home::TrustStore stored_trust, home::TrustStore::open(client.home()));
  // Those who sign a successor's first list must be able to check it.
  const bool signs_lists = fits_purpose(statement::Kind::revocation, proposal.purpose);
  return bring_lists(client, stored_trust, members,
                     signs_lists ? 0 : proposal.target.threshold - 1U);
}

CommandResult<HandedOver> hand_over(Client& client, const std::string& name) {
  QUORATE_TRY(const EpochRecord pinned, client.root(name));
  QUORATE_TRY(rpc::NodeConnections* const quorum, client.quorum());
  rpc::ConnectedNodes connected(*quorum, client.options().timeout());
  QUORATE_TRY(home::QuorumSnapshot quorum_snapshot, client.fetch_snapshot(connected));
  QUORATE_TRY(const EpochRecord record, client.root(name));
  const ceremony::Carried carried = ceremony::carry_handover(connected, quorum_snapshot, record);
  HandedOver done{record, {}};
  for (const home::Node& node : carried.finished) done.finished.push_back(node.name);

  CommandError out{
      Exit::too_few, Code::handover_pending,
      "the root " + name + " is in epoch " + std::to_string(record.members.epoch) +
          ", but these members may not know yet what is revoked, and sign nothing until then",
      "when they and the former members answer, run `quorate root handover " + name +
          "`; if too few of those are left, reshare again with --without-handover"};
  for (const auto& [node, reason] : carried.waiting)
    out.nodes.push_back({node.name, reason.code, reason.message});
  for (const ceremony::Member& member : record.members.members) {
    const home::NodeSnapshot* snapshot = quorum_snapshot.find(member.identity);
    const home::RootAtNode* root = snapshot == nullptr ? nullptr : snapshot->root(pinned.root_id());
    if (root != nullptr && root->record == record) continue;
    if (snapshot == nullptr && !client.options().nodes.empty()) continue;
    const Error error =
        snapshot != nullptr && snapshot->problem
            ? *snapshot->problem
            : Error{Code::epoch_behind, "it does not report the root's current epoch"};
    out.nodes.push_back({node_name(client.roster(), member.identity), error.code, error.message});
  }
  if (out.nodes.empty()) return done;
  return Unexpected(std::move(out));
}

}  // namespace quorate::operations
