// quorate root reshare, quorate root repair: the same key for other members, or for one that lost
// its share.

#include <algorithm>

#include "client/cli/root/format_root.h"
#include "client/operations/roots/lead_ceremony.h"
#include "client/operations/roots/certify.h"
#include "client/driver/holdings.h"
#include "client/home/proposals.h"
#include "client/operations/trust/trust_sync.h"
#include "crypto/base/system_entropy.h"
#include "proto/statement/dsse.h"
#include "proto/statement/revocation_list.h"

namespace quorate::cli {

using ceremony::EpochRecord;
using ed25519::Point;

namespace {

struct ReshareArguments {
  std::string name;
  std::uint16_t threshold = 0;
  std::vector<std::string> members;
  std::vector<std::string> lost;  // a repair
  std::vector<std::string> left_behind;
  Signers signers;
};

// Whoever answers; and a machine that has taken a lost one's name in the roster.
CommandResult<Identities> members_after_repair(const Client& client, const Survey& survey,
                                               const EpochRecord& record, const Identities& lost) {
  // Who is away only now is not dropped from a repair that operators have accepted.
  QUORATE_TRY(const std::vector<Bytes> begun, home::Proposals(client.home()).unfinished());
  Identities members;
  std::size_t replaced = 0;
  for (const Point& node : identities_of(record.members)) {
    if (survey.of(node) != nullptr) members.push_back(node);
    if (client.roster().find(node) == nullptr) ++replaced;
  }
  for (const Point& node : lost) {
    if (record.members.find(node) != nullptr) continue;
    if (replaced-- == 0) {
      return usage(node_name(client.roster(), node) + " is no member of " + record.root,
                   "`quorate root reshare` takes new members in");
    }
    members.push_back(node);
  }
  for (const Bytes& body : begun) {
    const auto proposal = ceremony::decode_proposal(body);
    if (!proposal || proposal->root != record.root || now_s() >= proposal->not_after) continue;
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

CommandResult<Done> check_who_leaves(const Client& client, const Survey& survey,
                                     const ceremony::Proposal& proposal) {
  Identities old;
  for (const Point& node : identities_of(proposal.base)) {
    if (survey.of(node) != nullptr && why_absent(client, survey, node)) old.push_back(node);
  }
  if (old.size() < proposal.base.threshold) return Done{};
  return check_present(
      client, survey, old,
      "nodes of an older release keep their shares, and these would go on signing together");
}

// A newcomer that does not know who is revoked would sign for them, and sign lists without them.
CommandResult<Done> hand_over_trust(Client& client,
                                    const std::vector<home::RosterNode>& newcomers) {
  QUORATE_TRY(home::HeldTrust held, open_held(client.options()));
  if (check_has_chain(held)) QUORATE_CHECK(sync_bundles(client, held));
  QUORATE_TRY(driver::NodeConnections* const quorum, client.quorum());
  QUORATE_TRY(const std::vector<EpochRecord> roots, client.known_roots().list());
  const driver::Milliseconds patience = std::chrono::seconds(10);
  for (const EpochRecord& root : roots) {
    if (root.purpose != "revocation") continue;
    const driver::WantedHolding wanted{std::string(statement::revocation_type),
                                       Bytes(root.root_id().begin(), root.root_id().end())};
    std::set<Bytes> brought;  // all that differ: who tells the truth only the signatures say
    std::set<std::string> informed;
    for (const driver::NodeHolding& one : driver::ask_what_is_held(*quorum, wanted, patience)) {
      if (!one.holding || !one.holding->envelope ||
          brought.contains(one.holding->envelope->payload))
        continue;
      for (const driver::NodeTaken& taken :
           driver::publish(*quorum, newcomers, *one.holding->envelope, patience)) {
        if (taken.newest) informed.insert(taken.node.name);
        brought.insert(taken.newest ? one.holding->envelope->payload : Bytes());
      }
    }
    for (const home::RosterNode& node : newcomers) {
      if (brought.empty() || informed.contains(node.name)) continue;
      client.observer().warn("warning: " + node.name +
                             " does not know who is revoked: make it a member of " + root.root +
                             " too, or have it trust the bundle (`quorate-node bundle trust`)");
    }
  }
  return Done{};
}

// The reshare stands, whatever becomes of this.
void welcome(Client& client, const EpochRecord& before, const EpochRecord& record) {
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

CommandResult<Exit> run_reshare(const ReshareArguments& arguments, const Common& common,
                                const Console& console) {
  const bool is_repair = !arguments.lost.empty();
  if (is_repair && !common.nodes.empty())
    return usage("a repair asks all nodes: whoever is not asked would lose its share");
  QUORATE_TRY(Client client, Client::open(common, console));
  QUORATE_TRY(Identities members, identities_of(client.roster(), arguments.members, "--members"));
  QUORATE_TRY(const Identities lost, identities_of(client.roster(), arguments.lost, "--lost"));
  QUORATE_TRY(Survey survey, take_survey(client));
  QUORATE_TRY(ceremony_leader::Base base, find_base(client, survey, arguments.name));
  if (is_repair) {
    QUORATE_TRY(members, members_after_repair(client, survey, base.record, lost));
  }
  base.beyond = survey.beyond(arguments.name, members);
  base.beyond.epoch = std::max(
      base.beyond.epoch, survey.beyond(arguments.name, identities_of(base.record.members)).epoch);
  SystemEntropy entropy;
  const std::uint16_t threshold = is_repair ? base.record.members.threshold : arguments.threshold;
  QUORATE_TRY(const ceremony::Proposal proposal,
              ceremony_leader::propose_reshare(base, threshold, members, now_s(), entropy));
  QUORATE_CHECK(
      check_present(client, survey, members,
                    "every member of the new quorum must answer; those who leave need not"));
  QUORATE_CHECK(check_who_leaves(client, survey, proposal));
  QUORATE_CHECK(check_old_clients(survey, base.record, arguments.left_behind));

  QUORATE_TRY(
      const EpochRecord record,
      lead_ceremony(client, survey, {proposal, arguments.signers, {lost.begin(), lost.end()}}));
  welcome(client, base.record, record);
  hand_certificate_on(client, record);
  // Receivers of a rival reshare hold parts of the key until they see this certificate.
  if (survey.beyond(record.root, identities_of(client.roster())).epoch >
      base.record.members.epoch) {
    QUORATE_TRY(survey, take_survey(client));
    (void)find_base(client, survey, record.root);
  }
  console.result(format_root(client, record), json_of(client, record));
  return Exit::done;
}

std::shared_ptr<ReshareArguments> add_reshare_arguments(CLI::App& command, Chosen& chosen) {
  const auto common = add_common(command, Nodes::asked, usual_timeout_s);
  auto arguments = std::make_shared<ReshareArguments>();
  add_text(command, {"NAME", "the root"}, Need::required, arguments->name);
  add_leave_behind(command, arguments->left_behind);
  add_administrators(command, arguments->signers);
  add_operator_key(command, arguments->signers);
  choose(command, chosen, common, [arguments](const Common& all, const Console& console) {
    return run_reshare(*arguments, all, console);
  });
  return arguments;
}

}  // namespace

void add_root_reshare(CLI::App& root, Chosen& chosen) {
  CLI::App& reshare = add_command(
      root, "reshare", "The same key for other members, or another threshold",
      "  quorate root reshare releases --threshold 3 --members alpha,bravo,delta,echo,foxtrot");
  const auto arguments = add_reshare_arguments(reshare, chosen);
  add_quorum(reshare, arguments->threshold, arguments->members);

  CLI::App& repair =
      add_command(root, "repair", "New shares for all, after a member has lost its own",
                  "  quorate root repair releases --lost bravo");
  add_list(repair, {"--lost", "who has no share; members that do not answer are left out", "NODE"},
           Need::required, add_reshare_arguments(repair, chosen)->lost);
}

}  // namespace quorate::cli
