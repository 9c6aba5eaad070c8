#include "client/status/shown.h"

#include "client/audit/cosigning.h"
#include "client/audit/replica.h"
#include "client/home/blames.h"
#include "client/signing/own_name.h"
#include "crypto/base/hex.h"
#include "proto/status/replicas.h"

namespace quorate::status {
namespace {

audit::Node audited(const home::Roster& roster, const home::RosterNode& node) {
  return {node.name,
          record::origin_of(roster.quorum, coordinator::own_name(node.name, node.identity)),
          node.identity, node.cosigner};
}

// What does not hold is passed over: `quorate audit verify` says so.
std::vector<status::Cosigner> cosigners_of(const home::Home& home, const home::Roster& roster,
                                           const home::RosterNode& node) {
  std::vector<status::Cosigner> found;
  const auto replica = audit::Replica::open(home.audit(), node.name);
  if (!replica) return found;
  for (const home::RosterNode& other : roster.nodes) {
    if (other.name == node.name) continue;
    const auto note = replica->cosigned(other.name);
    if (!note || !*note) continue;
    const auto opened = audit::open_cosigned(**note, audited(roster, node), audited(roster, other));
    if (opened) found.push_back({other.name, opened->checkpoint.tree.size});
  }
  return found;
}

// What is wrong beside the custody's state, which stands in a place of its own.
std::string problem_of(const NodeStatus& node) {
  if (!node.blames.empty()) return "it lied: it signed a wrong partial signature";
  if (!node.problem.empty() && node.problem != node.custody_state) return node.problem;
  return node.policy_trouble.empty() ? "" : "its newer policy.toml is not in force";
}

status::Node shown(const NodeStatus& node) {
  status::Node out;
  out.name = node.name;
  out.operator_name = node.operator_name;
  out.version = node.version;
  out.is_reachable = node.is_reachable;
  out.custody = node.custody;
  out.custody_state = node.custody_state;
  out.is_rewritten = node.is_rewritten;
  out.unaccepted = node.unaccepted;
  out.faults = node.faults;
  out.replicas = replicas_of(node.health);
  out.problem = problem_of(node);
  if (node.ledger) {
    out.ledger = status::Ledger{node.ledger->tree.size, to_hex(node.ledger->tree.root), {}};
  }
  return out;
}

status::Root shown(const RootStatus& root) {
  status::Root out{root.record.root,
                   root.record.purpose,
                   root.record.members.threshold,
                   static_cast<std::uint32_t>(root.members.size()),
                   static_cast<std::uint32_t>(root.usable()),
                   {},
                   root.life};
  for (const MemberStatus& member : root.members) {
    if (!member.is_usable) out.missing.push_back({member.name, member.problem});
  }
  return out;
}

}  // namespace

void show(const StatusReport& report, const home::Home& home, const home::Roster& roster,
          status::Overview& overview) {
  // The differences name people, and the page may be public.
  if (!report.differences.empty() ||
      (report.has_unnamed_differences() && !report.may_differ_by_roots()))
    overview.extras.causes.push_back(
        {Weight::worn,
         "the policies of the nodes of " + roster.quorum + " differ: `quorate doctor` says how"});
  overview.is_partial = report.is_partial();
  for (const RootStatus& root : report.roots) overview.roots.push_back(shown(root));
  for (const NodeStatus& node : report.nodes) {
    // It was replaced, and must not set off an alert.
    if (node.is_without_root && !node.is_reachable) continue;
    overview.nodes.push_back(shown(node));
    const home::RosterNode* const known = roster.find(node.name);
    if (overview.nodes.back().ledger && known != nullptr) {
      overview.nodes.back().ledger->cosigners = cosigners_of(home, roster, *known);
    }
  }
}

std::vector<Problem> faults_of_nodes(const StatusReport& report) {
  std::vector<status::Node> nodes;
  nodes.reserve(report.nodes.size());
  for (const NodeStatus& node : report.nodes) nodes.push_back(shown(node));
  return problems_of(nodes);
}

Result<BlameFiles> blames_of(const home::Home& home, const home::Roster& roster) {
  QUORATE_TRY(const std::vector<home::Blame> blames, home::Blames(home).list());
  BlameFiles files;
  for (const home::Blame& blame : blames) {
    files[name_of(roster, blame.liar)].push_back(blame.file);
  }
  return files;
}

}  // namespace quorate::status
