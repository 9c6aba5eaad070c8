#include "client/status/report.h"

#include <algorithm>

#include "client/driver/updating_roots.h"
#include "client/home/known_roots.h"
#include "client/home/seen_ledgers.h"
#include "crypto/base/hex.h"
#include "proto/status/life.h"

namespace quorate::status {
namespace {

void add_ledger(NodeStatus& node, const SeenHeads& heads) {
  const auto head = heads.find(node.name);
  if (head == heads.end()) return;
  if (head->second) {
    node.ledger = *head->second;
    return;
  }
  node.is_rewritten = head->second.error().code == Code::ledger_rewritten;
  node.ledger_problem = head->second.error().message;
}

NodeStatus node_status(const driver::NodeDescription& answer, const SeenHeads& heads,
                       std::uint64_t now_s) {
  NodeStatus node;
  node.name = answer.node.name;
  node.operator_name = answer.node.operator_name;
  node.address = answer.node.address.text();
  if (!answer.description) {
    node.problem = answer.description.error().message;
    return node;
  }
  const driver::Description& description = *answer.description;
  node.is_reachable = true;
  node.custody = description.custody;
  node.custody_state = description.custody_state;
  node.version = description.version;
  node.policies = to_hex(description.policies);
  node.policy_trouble = description.policy_trouble;
  node.rude = description.rude;
  node.unaccepted = unaccepted_at(node.name, description.waiting, now_s);
  add_ledger(node, heads);
  if (description.custody_state != "ready") node.problem = description.custody_state;
  if (!node.ledger_problem.empty()) node.problem = node.ledger_problem;
  return node;
}

// Why this node can't sign with the root now; nothing where it can.
std::string member_problem(const ceremony::EpochRecord& record,
                           const driver::NodeDescription* answer) {
  if (answer == nullptr) return "not in the roster, or not asked";
  if (!answer->description) return answer->description.error().message;
  const driver::Description& description = *answer->description;
  for (const driver::DescribedRoot& root : description.roots) {
    if (root.record.root != record.root) continue;
    if (!is_same_root(root.record, record)) return "it describes another root of this name";
    if (root.state != "active") return root.state;
    const std::string epoch = "epoch " + std::to_string(root.record.members.epoch);
    if (is_newer(record, root.record)) return "it is behind, in " + epoch;
    if (root.record != record) return "it describes an " + epoch + " that too few vouch for";
    return description.custody_state == "ready" ? "" : description.custody_state;
  }
  return "it does not know this root";
}

Holder holder_of(const ceremony::EpochRecord& record, const driver::NodeDescription& answer) {
  Holder holder{answer.node.name, record.members.find(answer.node.identity) != nullptr,
                member_problem(record, &answer)};
  if (!answer.description) return holder;
  holder.refresh_every_s = answer.description->refresh_every_s;
  holder.custody = answer.description->custody;
  holder.is_older_release = answer.description->protocol == layout::Protocol::v1;
  for (const driver::DescribedRoot& root : answer.description->roots) {
    if (!is_same_root(root.record, record)) continue;
    holder.record = root.record;
    holder.state = root.state;
    holder.life = root.life;
    break;
  }
  return holder;
}

RootStatus root_status(const home::Roster& roster, const driver::UpdatedRoot& updated,
                       const std::vector<driver::NodeDescription>& answers, std::uint64_t now_s) {
  const ceremony::EpochRecord& record = updated.record;
  RootStatus root{record, {}, updated.is_pinned};
  std::vector<Holder> holders;
  holders.reserve(answers.size());
  for (const driver::NodeDescription& answer : answers)
    holders.push_back(holder_of(record, answer));
  for (const ceremony::Member& member : record.members.members) {
    const auto answer = std::ranges::find_if(answers, [&](const driver::NodeDescription& other) {
      return other.node.identity == member.identity;
    });
    std::string problem = member_problem(record, answer == answers.end() ? nullptr : &*answer);
    if (answer == answers.end()) {
      holders.push_back({name_of(roster, member.identity), true, problem});
      holders.back().is_asked = false;
    }
    const bool is_usable = problem.empty();
    root.members.push_back({name_of(roster, member.identity), is_usable, std::move(problem)});
  }
  root.life = life_of(record, updated.is_imported, holders, now_s);
  return root;
}

}  // namespace

std::string name_of(const home::Roster& roster, const ed25519::Point& identity) {
  const home::RosterNode* const node = roster.find(identity);
  if (node != nullptr) return node->name;
  return to_hex(identity.bytes()).substr(0, 16) + "... (not in the roster)";
}

std::size_t RootStatus::usable() const {
  return static_cast<std::size_t>(std::ranges::count_if(members, &MemberStatus::is_usable));
}

std::map<std::string, std::vector<std::string>> StatusReport::policies() const {
  std::map<std::string, std::vector<std::string>> found;
  for (const NodeStatus& node : nodes) {
    if (node.is_reachable) found[node.policies].push_back(node.name);
  }
  return found;
}

SeenHeads see_heads(const home::Home& home, const home::Roster& roster,
                    const std::vector<driver::NodeDescription>& answers) {
  const home::SeenLedgers seen(home);
  SeenHeads heads;
  for (const driver::NodeDescription& answer : answers) {
    if (!answer.description || answer.description->checkpoint.empty()) continue;
    const home::RosterNode& node = answer.node;
    heads.emplace(node.name,
                  seen.see({node.name, record::origin_of(roster.quorum, node.name), node.identity},
                           answer.description->checkpoint));
  }
  return heads;
}

driver::UpdatedRoots look_at(driver::NodeConnections& quorum, const home::Home& home,
                             const home::Roster& roster, driver::Milliseconds timeout) {
  return driver::update_roots(
      quorum, {home::KnownRoots(home), roster, timeout, driver::NewRoots::leave_unpinned},
      driver::describe(quorum, timeout, driver::Patience::first_failure));
}

StatusReport judge(const ed25519::Point& client, const home::Roster& roster,
                   const driver::UpdatedRoots& seen, std::uint64_t now_s, const SeenHeads& heads,
                   const BlameFiles& blames) {
  const std::vector<driver::NodeDescription>& answers = seen.answers;
  StatusReport report;
  report.now_s = now_s;
  report.client = to_hex(client.bytes());
  for (const driver::NodeDescription& answer : answers) {
    report.nodes.push_back(node_status(answer, heads, now_s));
    const auto found = blames.find(answer.node.name);
    if (found == blames.end()) continue;
    for (const home::Path& file : found->second)
      report.nodes.back().blames.push_back(file.string());
  }
  for (const auto& [root_name, root] : seen.roots) {
    report.roots.push_back(root_status(roster, root, answers, now_s));
  }
  std::stable_partition(report.nodes.begin(), report.nodes.end(), [](const NodeStatus& node) {
    return !node.problem.empty() || !node.blames.empty();
  });
  std::ranges::stable_sort(report.roots, {}, [](const RootStatus& root) {
    return std::pair(!root.life.is_in_use(), root.survives());
  });
  return report;
}

}  // namespace quorate::status
