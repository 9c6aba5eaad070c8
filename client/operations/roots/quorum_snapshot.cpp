#include "client/operations/roots/quorum_snapshot.h"

#include <algorithm>
#include <set>

#include "client/operations/base/error.h"
#include "client/operations/certificates/x509_chain.h"
#include "client/operations/doctor/examine.h"
#include "client/operations/releases/release_key.h"
#include "client/operations/signing/failure.h"
#include "client/rpc/answer.h"
#include "client/rpc/catching_up.h"
#include "client/rpc/round.h"
#include "crypto/base/printable.h"
#include "proto/statement/statement.h"
#include "proto/status/root_lifecycle.h"
#include "proto/wire/convert.h"

namespace quorate::operations {

using ed25519::Point;

namespace {

// A ceremony may wait hours for people, but it should not wait that long for a silent node.
rpc::Milliseconds timeout_for_a_node(const Client& client) {
  return std::min<rpc::Milliseconds>(client.options().timeout(), std::chrono::seconds(20));
}

// A node that hangs must not hold the report up once more for every root.
rpc::Milliseconds short_wait(const Client& client) {
  return std::min(client.options().timeout(), rpc::Milliseconds(2000));
}

}  // namespace

const rpc::Description* QuorumSnapshot::of(const Point& node) const {
  for (const rpc::NodeDescription& answer : answers) {
    if (answer.node.identity == node && answer.description) return &*answer.description;
  }
  return nullptr;
}

const rpc::DescribedRoot* QuorumSnapshot::root_at(const Point& node,
                                                  const EpochRecord& record) const {
  const rpc::Description* description = of(node);
  if (description == nullptr) return nullptr;
  const auto found = std::ranges::find(description->roots, record, &rpc::DescribedRoot::record);
  return found == description->roots.end() ? nullptr : &*found;
}

bool QuorumSnapshot::has_share(const Point& node, const EpochRecord& record) const {
  const rpc::DescribedRoot* root = root_at(node, record);
  return root != nullptr &&
         (root->state == wire::RootState::active || root->state == wire::RootState::retiring ||
          root->state == wire::RootState::handover_pending);
}

ceremony::ProposalBounds QuorumSnapshot::bounds(const std::string& root,
                                                const Identities& nodes) const {
  ceremony::ProposalBounds bounds;
  for (const Point& node : nodes) {
    const rpc::Description* description = of(node);
    if (description == nullptr) continue;
    for (const rpc::DescribedCeremony& described : description->ceremonies) {
      if (described.proposal.root == root)
        bounds.epoch = std::max(bounds.epoch, described.proposal.target.epoch);
    }
    for (const rpc::DescribedRoot& described : description->roots) {
      if (described.record.root == root)
        bounds.not_before = std::max(bounds.not_before, described.lifecycle.refuses_before);
    }
  }
  return bounds;
}

CommandResult<QuorumSnapshot> take_snapshot(Client& client) {
  QUORATE_TRY(rpc::NodeConnections* const quorum, client.quorum());
  QuorumSnapshot snapshot{
      rpc::describe(*quorum, timeout_for_a_node(client), rpc::WaitPolicy::first_failure)};
  client.note_details(snapshot.answers);
  return snapshot;
}

CommandResult<ceremony::Base> find_base(Client& client, QuorumSnapshot& snapshot,
                                        const std::string& name) {
  QUORATE_TRY(EpochRecord record, client.newest_root(name, snapshot.answers));
  return ceremony::Base{std::move(record), client.is_imported(name)};
}

bool is_retired(const home::Roster& roster, const QuorumSnapshot& quorum_snapshot,
                const EpochRecord& record) {
  const home::QuorumSnapshot snapshot = rpc::snapshot_of({}, quorum_snapshot.answers);
  if (snapshot.is_retired(record)) return true;
  Identities left = identities_of(record.members);
  std::erase_if(left, [&](const Point& node) { return roster.find(node) == nullptr; });
  return !left.empty() && std::ranges::all_of(left, [&](const Point& node) {
    const home::NodeSnapshot* node_snapshot = snapshot.find(node);
    const home::RootAtNode* root =
        node_snapshot == nullptr ? nullptr : node_snapshot->root(record.root_id());
    return root != nullptr && root->state == wire::RootState::retired;
  });
}

Identities identities_of(const ceremony::MemberSet& member_set) {
  Identities nodes;
  for (const ceremony::Member& member : member_set.members) nodes.push_back(member.identity);
  return nodes;
}

CommandResult<Identities> identities_of(const home::Roster& roster,
                                        const std::vector<std::string>& names,
                                        const std::string& flag) {
  Identities nodes;
  for (const std::string& name : names) {
    const home::RosterNode* const node = roster.find(name);
    if (node == nullptr)
      return usage(flag + " names \"" + name + "\", which is not in the roster",
                   "`quorate status` shows the nodes of the roster");
    nodes.push_back(node->identity);
  }
  return nodes;
}

bool has_members(const ceremony::MemberSet& member_set, std::uint16_t threshold,
                 const Identities& members) {
  return member_set.threshold == threshold &&
         std::ranges::is_permutation(identities_of(member_set), members);
}

std::string names_of(const home::Roster& roster, const Identities& nodes) {
  std::vector<std::string> names;
  for (const Point& node : nodes) names.push_back(node_name(roster, node));
  return joined(names);
}

std::optional<NodeOutcome> absence_reason(const home::Roster& roster,
                                          const QuorumSnapshot& snapshot, const Point& node) {
  const std::string called = node_name(roster, node);
  for (const rpc::NodeDescription& answer : snapshot.answers) {
    if (answer.node.identity != node) continue;
    if (!answer.description) {
      const Error& error = answer.description.error();
      return NodeOutcome{called, error.code, error.message};
    }
    if (answer.description->protocol != encoding::Protocol::v1) return std::nullopt;
    return NodeOutcome{called, Code::unknown_kind, "it runs an older release: upgrade it first"};
  }
  return NodeOutcome{called, Code::unreachable, "it is not in roster.toml, or not in --nodes"};
}

CommandResult<Done> check_present(const home::Roster& roster, const QuorumSnapshot& snapshot,
                                  const Identities& nodes, const std::string& next) {
  Identities absent;
  std::vector<NodeOutcome> reasons;
  for (const Point& node : nodes) {
    if (auto reason = absence_reason(roster, snapshot, node)) {
      absent.push_back(node);
      reasons.push_back(*std::move(reason));
    }
  }
  if (absent.empty()) return Done{};
  return Unexpected(CommandError{Exit::too_few, Code::too_few_nodes,
                                 "this can't be done without " + names_of(roster, absent), next,
                                 std::move(reasons)});
}

CommandResult<Done> check_releases(const home::Roster& roster, const QuorumSnapshot& snapshot,
                                   const ceremony::Proposal& proposal) {
  const bool is_integration = fits_purpose(statement::Kind::cosign, proposal.purpose) ||
                              needs_integrations(base_of(proposal));
  if (!is_integration && proposal.version() < 3) return Done{};
  const std::string_view feature =
      is_integration ? encoding::integrations_feature : encoding::openpgp_rsa_feature;
  Identities old;
  std::vector<NodeOutcome> reasons;
  for (const Point& node : identities_of(proposal.target)) {
    const rpc::Description* description = snapshot.of(node);
    if (description == nullptr || description->features.contains(feature)) continue;
    old.push_back(node);
    reasons.push_back({node_name(roster, node), Code::unknown_kind,
                       "it runs an older release: upgrade it first"});
  }
  if (old.empty()) return Done{};
  return Unexpected(CommandError{
      Exit::too_few, Code::too_few_nodes,
      std::string("nodes of an older release can't be members of ") +
          (is_integration ? "a root for mutual TLS or cosign" : "an RSA root for OpenPGP"),
      "upgrade " + names_of(roster, old) + ", or choose other members", std::move(reasons)});
}

CommandResult<Done> check_old_clients(const QuorumSnapshot& snapshot, const EpochRecord& record,
                                      const std::vector<std::string>& left_behind) {
  std::set<std::string> old;
  for (const ceremony::Member& member : record.members.members) {
    const rpc::DescribedRoot* root = snapshot.root_at(member.identity, record);
    if (root != nullptr)
      old.insert(root->lifecycle.old_clients.begin(), root->lifecycle.old_clients.end());
  }
  // A member that is to be evicted could make up new names for ever.
  if (std::ranges::count(left_behind, "all") > 0 || std::ranges::all_of(old, [&](const auto& name) {
        return std::ranges::count(left_behind, name) > 0;
      })) {
    return Done{};
  }
  const std::string names = joined(old, ",");
  return command_error(
      {Code::epoch_ahead, "new shares of " + record.root +
                              " would leave clients of an older release behind: " + names},
      "upgrade them, or add `--leave-behind " + names +
          "`; that does not affect a client that has been upgraded");
}

CommandResult<std::vector<StepAnswer>> call_step(Client& client, const Identities& nodes,
                                                 const ceremony::Call& call) {
  QUORATE_TRY(rpc::NodeConnections* const quorum, client.quorum());
  std::vector<rpc::Question> questions;
  std::vector<StepAnswer> out;
  for (const Point& node : nodes) {
    rpc::Link* const link = quorum->find(node);
    if (link == nullptr) continue;
    questions.push_back({link, rpc::ceremony_call(call)});
    out.push_back({.node = link->node().name, .identity = node});
  }
  if (out.empty()) return out;
  // An HSM may take a minute to make the key of a ceremony.
  const bool only_reads = std::holds_alternative<ceremony::call::Fetch>(call);
  const rpc::Answers answers =
      rpc::call_all(*quorum, std::move(questions),
                    only_reads ? timeout_for_a_node(client) : client.options().timeout(),
                    rpc::WaitPolicy::first_failure);
  for (std::size_t i = 0; i < answers.size(); ++i) {
    if (!answers[i]) {
      out[i].refusal = answers[i].error();
    } else if (answers[i]->has_refused()) {
      const wire::v1::Refused& refused = answers[i]->refused();
      out[i].refusal = Error{rpc::refusal(refused).code, printable(refused.reason())};
      if (auto evidence = wire::decode(refused.evidence())) out[i].evidence = *std::move(evidence);
    } else if (answers[i]->ceremony().has_known()) {
      if (auto known = wire::decode(answers[i]->ceremony().known()))
        out[i].known = *std::move(known);
    } else {
      out[i].state =
          OpenEnum<wire::CeremonyState>::from_text(printable(answers[i]->ceremony().state()));
    }
  }
  return out;
}

std::optional<CommandError> refusals_of(const std::vector<StepAnswer>& answers,
                                        const std::string& message) {
  std::optional<CommandError> out;
  for (const StepAnswer& answer : answers) {
    if (!answer.refusal) continue;
    if (!out) out = command_error({answer.refusal->code, message}).value();
    out->nodes.push_back({answer.node, answer.refusal->code, answer.refusal->message});
  }
  return out;
}

CommandResult<std::vector<EpochRecord>> list_roots(Client& client, QuorumSnapshot* snapshot) {
  QUORATE_TRY(rpc::NodeConnections* const quorum, client.quorum());
  const std::vector<rpc::NodeDescription> answers =
      rpc::describe(*quorum, timeout_for_a_node(client), rpc::WaitPolicy::first_failure);
  QUORATE_CHECK(client.learn_roots(answers));
  if (snapshot != nullptr) snapshot->answers = answers;
  QUORATE_TRY(std::vector<EpochRecord> roots, client.roots());
  if (std::ranges::any_of(answers,
                          [](const auto& response) { return response.description.has_value(); })) {
    // Whoever joined under a name wants more than the roots for guests.
    auto hidden = client.defaults().name.empty() ? std::nullopt : all_roots_hidden(answers);
    if (hidden) return Unexpected(*std::move(hidden));
    return roots;
  }
  if (roots.empty())
    return command_error({Code::too_few_nodes, "no node answers, and no root is pinned here"});
  client.observer().warn("no node answers: these are the roots as they were pinned here");
  return roots;
}

CommandResult<status::StatusReport> check_status(Client& client) {
  const home::SeenNotes before = home::SeenLedgers(client.home()).notes();
  QUORATE_TRY(rpc::NodeConnections* const quorum, client.quorum());
  QUORATE_CHECK(client.known_roots().list());  // a damaged pin must be reported
  const rpc::UpdatedRoots seen =
      status::inspect(*quorum, client.home(), client.roster(), client.options().timeout());
  QUORATE_TRY(const BlameFiles blames, blame_files(client));
  status::StatusReport report = status::build_report(
      quorum->identity(), client.roster(), seen, now_s(),
      status::see_heads(client.home(), client.roster(), seen.answers, before), blames);
  for (status::RootStatus& root : report.roots) {
    if (root.record.terms.empty()) continue;
    const auto ending = fetch_x509_ending(client, root.record, short_wait(client));
    if (ending)
      status::add_certificate_end(root.lifecycle, root.record.root, *ending, report.now_s);
  }
  QUORATE_CHECK(add_trials(client, seen.answers, report));
  return report;
}

std::vector<std::string> expiring_keys(Client& client) {
  constexpr std::uint64_t ahead_s = std::uint64_t{90} * 86'400;
  std::vector<std::string> lines;
  for (const EpochRecord& record : client.roots().value_or(std::vector<EpochRecord>())) {
    const auto entry = certified_key(client, record, short_wait(client));
    if (!entry) continue;
    if (std::string line = expiry_warning(record.root, *entry, ahead_s); !line.empty())
      lines.push_back(std::move(line));
  }
  return lines;
}

}  // namespace quorate::operations
