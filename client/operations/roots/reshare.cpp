#include "client/operations/roots/reshare.h"

#include <algorithm>

#include "client/home/proposals.h"
#include "client/operations/roots/certify.h"
#include "client/operations/trust/trust_sync.h"
#include "crypto/base/system_entropy.h"
#include "proto/statement/dsse.h"

namespace quorate::operations {

using ed25519::Point;

namespace {

// The members that answer, and any machine that has taken a lost member's name in the roster.
CommandResult<Identities> members_after_repair(const home::Roster& roster, const Survey& survey,
                                               const EpochRecord& record, const Identities& lost,
                                               const std::vector<Bytes>& begun, std::uint64_t now) {
  Identities members;
  std::size_t replaced = 0;
  for (const Point& node : identities_of(record.members)) {
    if (survey.of(node) != nullptr) members.push_back(node);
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
  for (const Bytes& body : begun) {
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

CommandResult<Done> check_who_leaves(const home::Roster& roster, const Survey& survey,
                                     const ceremony::Proposal& proposal) {
  Identities old;
  for (const Point& node : identities_of(proposal.base)) {
    if (survey.of(node) != nullptr && why_absent(roster, survey, node)) old.push_back(node);
  }
  if (old.size() < proposal.base.threshold) return Done{};
  return check_present(roster, survey, old,
                       "nodes of an older release keep their shares, and these are enough to sign");
}

// A new member without the revocation list would sign for revoked people, and sign lists that omit them.
CommandResult<Done> hand_over_trust(Client& client,
                                    const std::vector<home::RosterNode>& newcomers) {
  QUORATE_TRY(home::HeldTrust held, home::HeldTrust::open(client.home()));
  if (check_has_chain(held)) QUORATE_CHECK(sync_bundles(client, held));
  QUORATE_TRY(driver::NodeConnections* const quorum, client.quorum());
  QUORATE_TRY(const std::vector<EpochRecord> roots, client.known_roots().list());
  const driver::Milliseconds patience = std::chrono::seconds(10);
  for (const EpochRecord& root : roots) {
    if (root.purpose != "revocation") continue;
    const driver::WantedHolding wanted{std::string(statement::revocation_type),
                                       Bytes(root.root_id().begin(), root.root_id().end())};
    HandOver hand_over;
    for (const auto& [node, held_there] : ask_what_is_held(*quorum, wanted, patience)) {
      if (!held_there || !held_there->envelope) continue;
      const attestation::Envelope& list = *held_there->envelope;
      if (!hand_over.should_offer(list.payload)) continue;
      for (const driver::NodeTaken& answer : driver::publish(*quorum, newcomers, list, patience))
        hand_over.on_answer(list.payload, answer);
    }
    for (const home::RosterNode& node : newcomers) {
      if (!hand_over.is_uninformed(node.name)) continue;
      client.observer().warn("warning: " + node.name +
                             " does not know who is revoked: make it a member of " + root.root +
                             " too, or have it trust the bundle (`quorate-node bundle trust`)");
    }
  }
  return Done{};
}

void welcome_newcomers(Client& client, const EpochRecord& before, const EpochRecord& record) {
  std::vector<home::RosterNode> newcomers;
  for (const Point& node : identities_of(record.members)) {
    if (before.members.find(node) == nullptr) newcomers.push_back(*client.roster().find(node));
  }
  if (newcomers.empty()) return;
  client.observer().warn("a new member signs once its policy.toml has a profile for " +
                         record.root + ", for clients that have it in their roster.toml");
  if (const CommandResult<Done> told = hand_over_trust(client, newcomers); !told) {
    client.observer().warn("warning: new members may not know who is revoked (" +
                           told.error().what + "): run `quorate trust update`");
  }
}

}  // namespace

void HandOver::on_answer(const Bytes& list, const driver::NodeTaken& answer) {
  has_offered_ = true;
  if (!answer.newest) return;
  taken_.insert(list);
  informed_.insert(answer.node.name);
}

CommandResult<CeremonyParams> plan_reshare(const ReshareParams& params, const home::Roster& roster,
                                           const Survey& survey, ceremony_leader::Base base,
                                           const std::vector<Bytes>& begun, std::uint64_t now,
                                           Entropy& entropy) {
  const EpochRecord& record = base.record;
  QUORATE_TRY(Identities members, identities_of(roster, params.members, "--members"));
  QUORATE_TRY(const Identities lost, identities_of(roster, params.lost, "--lost"));
  if (!lost.empty()) {
    QUORATE_TRY(members, members_after_repair(roster, survey, record, lost, begun, now));
  }
  base.beyond = survey.bounds(record.root, members);
  base.beyond.epoch =
      std::max(base.beyond.epoch, survey.bounds(record.root, identities_of(record.members)).epoch);
  const std::uint16_t threshold = lost.empty() ? params.threshold : record.members.threshold;
  QUORATE_TRY(const auto proposal, propose_reshare(base, threshold, members, now, entropy));
  QUORATE_CHECK(
      check_present(roster, survey, members,
                    "every member of the new quorum must answer; those who leave need not"));
  QUORATE_CHECK(check_who_leaves(roster, survey, proposal));
  QUORATE_CHECK(check_old_clients(survey, record, params.left_behind));
  return CeremonyParams{proposal, params.signers, {lost.begin(), lost.end()}};
}

CommandResult<EpochRecord> reshare_root(Client& client, const ReshareParams& params) {
  const bool is_repair = !params.lost.empty();
  if (is_repair && !client.options().nodes.empty())
    return usage("a repair can't take --nodes: a member that is not asked would lose its share");
  // A mistyped name is reported before any node is asked.
  QUORATE_CHECK(is_repair ? identities_of(client.roster(), params.lost, "--lost")
                          : identities_of(client.roster(), params.members, "--members"));
  QUORATE_TRY(Survey survey, take_survey(client));
  QUORATE_TRY(const ceremony_leader::Base base, find_base(client, survey, params.name));
  QUORATE_TRY(const std::vector<Bytes> begun, home::Proposals(client.home()).unfinished());
  SystemEntropy entropy;
  QUORATE_TRY(const CeremonyParams plan,
              plan_reshare(params, client.roster(), survey, base, begun, now_s(), entropy));
  QUORATE_TRY(EpochRecord record, lead_ceremony(client, survey, plan));
  welcome_newcomers(client, base.record, record);
  if (const CommandResult<Done> published = publish_again(client, record); !published)
    client.observer().warn(
        "new members lack the root's certificate until the next `quorate root certify`: " +
        published.error().what);
  // The receivers of a rival reshare hold shares until they see this ceremony's certificate.
  Identities all;
  for (const home::RosterNode& node : client.roster().nodes) all.push_back(node.identity);
  if (survey.bounds(record.root, all).epoch > base.record.members.epoch) {
    QUORATE_TRY(survey, take_survey(client));
    (void)find_base(client, survey, record.root);
  }
  return record;
}

}  // namespace quorate::operations
