#include "client/status/report.h"

#include <algorithm>

#include "client/audit/ledger_copy.h"
#include "client/audit/pull.h"
#include "client/home/blames.h"
#include "client/home/known_roots.h"
#include "client/rpc/catching_up.h"
#include "client/rpc/round.h"
#include "client/signing/report.h"
#include "crypto/base/hex.h"
#include "crypto/base/printable.h"
#include "proto/encoding/protocol.h"
#include "proto/status/root_lifecycle.h"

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

std::vector<wire::HealthFault> faults_seen(const rpc::Description& description,
                                           std::uint64_t agreed_s) {
  std::vector<wire::HealthFault> faults = faults_of(description.health, agreed_s);
  const std::uint64_t time_s = description.health.time_s;
  if (const std::string error = format_clock_error(time_s, agreed_s);
      time_s != 0 && !error.empty()) {
    faults.insert(faults.begin(), {wire::FaultCode::clock_off, "",
                                   "its clock is " + error +
                                       " the others, so it treats requests as expired or not yet "
                                       "valid: check `timedatectl` on its machine",
                                   true});
  }
  if (description.protocol < encoding::Protocol::v3) {
    faults.push_back({wire::FaultCode::older_release, "",
                      "of an older release, which may sign for revoked people after a reshare, and "
                      "does not report why it refuses: upgrade Quorate there"});
  }
  return faults;
}

NodeStatus node_status(const rpc::NodeDescription& answer, const SeenHeads& heads,
                       std::uint64_t now_s) {
  NodeStatus node;
  node.name = answer.node.name;
  node.operator_name = answer.node.operator_name;
  node.address = answer.node.address.text();
  if (!answer.description) {
    node.problem = answer.description.error().message;
    node.rejects_client = answer.description.error().code == Code::not_pinned &&
                          reasons::has(node.problem, reasons::unknown_client);
    return node;
  }
  const rpc::Description& description = *answer.description;
  node.is_reachable = true;
  node.custody = description.custody;
  node.has_softhsm = description.features.contains(encoding::softhsm_feature);
  node.custody_state = description.custody_state;
  node.version = description.version;
  node.policies = to_hex(description.policies);
  node.policy_error = description.policy_error;
  node.rude = description.rude;
  node.unaccepted = unaccepted_at(node.name, description.waiting, now_s);
  node.health = description.health;
  if (description.details) node.caller = description.details->caller;
  node.faults = faults_seen(description, now_s);
  add_ledger(node, heads);
  if (description.custody_state != wire::custody_ready) node.problem = description.custody_state;
  if (!node.ledger_problem.empty()) node.problem = node.ledger_problem;
  return node;
}

// Why this node can't sign with the root now; nothing where it can.
std::string member_problem(const ceremony::EpochRecord& record,
                           const rpc::NodeDescription* answer) {
  if (answer == nullptr) return "not in the roster, or not asked";
  if (!answer->description) return answer->description.error().message;
  const rpc::Description& description = *answer->description;
  for (const rpc::DescribedRoot& root : description.roots) {
    if (root.record.root != record.root) continue;
    if (!is_same_root(root.record, record)) return "it describes another root of this name";
    if (root.state != wire::RootState::active) return root.state.text();
    const std::string epoch = "epoch " + std::to_string(root.record.members.epoch);
    if (is_newer(record, root.record)) return "it is behind, in " + epoch;
    if (root.record != record) return "it describes an " + epoch + " that too few nodes vouch for";
    return description.custody_state == wire::custody_ready ? "" : description.custody_state;
  }
  // A replica that has not read its database yet names no roots, and has lost none.
  const wire::HealthFault* const fault = wire::refusing(description.health.faults, "");
  if (fault != nullptr && description.checkpoint.empty()) return fault->code.text();
  return "it does not know this root";
}

Holder holder_of(const ceremony::EpochRecord& record, const rpc::NodeDescription& answer) {
  Holder holder{answer.node.name, record.members.find(answer.node.identity) != nullptr,
                member_problem(record, &answer)};
  if (!answer.description) return holder;
  holder.refresh_every_s = answer.description->refresh_every_s;
  holder.custody = answer.description->custody;
  holder.is_older_release = answer.description->protocol == encoding::Protocol::v1;
  for (const rpc::DescribedRoot& root : answer.description->roots) {
    if (!is_same_root(root.record, record)) continue;
    holder.record = root.record;
    holder.state = root.state;
    holder.lifecycle = root.lifecycle;
    break;
  }
  return holder;
}

// The code of the fault for which this node refuses the root; empty where it has none.
std::string fault_code(const StatusReport& report, const std::string& node, std::string_view root) {
  const auto found = std::ranges::find(report.nodes, node, &NodeStatus::name);
  const wire::HealthFault* const fault = wire::refusing(found->faults, root);
  return fault == nullptr ? "" : fault->code.text();
}

bool is_reported_for_all(const wire::Health& reported, const std::string& code) {
  const wire::HealthFault* const fault = wire::refusing(reported.faults, "");
  return fault != nullptr && fault->code.text() == code;
}

void add_successor(RootStatus& root, const rpc::NodeDescription& member) {
  if (!member.description || !member.description->details) return;
  const auto& successors = member.description->details->successors;
  const auto successor = std::ranges::find(successors, root.record.root, &wire::Successor::root);
  if (successor == successors.end()) return;
  const std::string by = printable(successor->by);
  auto same = std::ranges::find_if(root.successors, [&](const NamedSuccessor& other) {
    return other.by == by && other.renewals_from == successor->renewals_from;
  });
  if (same == root.successors.end())
    same = root.successors.insert(same, {by, successor->renewals_from, {}});
  same->nodes.push_back(member.node.name);
}

bool has_no_root(const home::RosterNode& node, const rpc::UpdatedRoots& seen) {
  return (node.is_retired || !seen.roots.empty()) &&
         std::ranges::none_of(seen.roots, [&](const auto& root) {
           return root.second.record.members.find(node.identity) != nullptr;
         });
}

std::vector<Difference> differences_in(const StatusReport& report, const rpc::UpdatedRoots& seen) {
  std::vector<ReportedDetails> reports;
  for (const rpc::NodeDescription& answer : seen.answers) {
    if (!answer.description || !answer.description->details || has_no_root(answer.node, seen))
      continue;
    if (answer.description->details->caller.is_guest()) continue;
    reports.push_back({answer.node.name, &*answer.description->details});
  }
  std::map<std::string, std::set<std::string>> members;
  for (const RootStatus& root : report.roots) {
    for (const MemberStatus& member : root.members) members[root.record.root].insert(member.name);
  }
  return differences_of(reports, members);
}

// `report` has the nodes of `answers` already.
RootStatus root_status(const home::Roster& roster, const rpc::UpdatedRoot& updated,
                       const std::vector<rpc::NodeDescription>& answers,
                       const StatusReport& report) {
  const ceremony::EpochRecord& record = updated.record;
  RootStatus root{record, {}, updated.is_pinned};
  std::vector<Holder> holders;
  holders.reserve(answers.size());
  for (const rpc::NodeDescription& answer : answers) {
    Holder& holder = holders.emplace_back(holder_of(record, answer));
    // A fault of one root, such as a missing profile, holds up no refresh.
    if (holder.problem.empty()) holder.problem = fault_code(report, holder.name, "");
  }
  for (const ceremony::Member& member : record.members.members) {
    const auto answer = std::ranges::find_if(answers, [&](const rpc::NodeDescription& other) {
      return other.node.identity == member.identity;
    });
    std::string problem = member_problem(record, answer == answers.end() ? nullptr : &*answer);
    if (answer == answers.end()) {
      holders.push_back({name_of(roster, member.identity), true, problem});
      holders.back().was_queried = false;
    } else if (problem.empty()) {
      problem = fault_code(report, answer->node.name, record.root);
    }
    const bool is_usable = problem.empty();
    root.members.push_back({name_of(roster, member.identity), is_usable, std::move(problem)});
    MemberStatus& added = root.members.back();
    added.was_queried = answer != answers.end();
    if (!added.was_queried) continue;
    add_successor(root, *answer);
    added.is_node_at_fault =
        !is_usable &&
        (!answer->description || added.problem == answer->description->custody_state ||
         added.problem == fault_code(report, answer->node.name, "") ||
         is_reported_for_all(answer->description->health, added.problem));
  }
  root.lifecycle = compute_lifecycle(record, updated.is_imported, holders, report.now_s);
  return root;
}

audit::Node audited(const home::Roster& roster, const home::RosterNode& node) {
  return {node.name, ledger::origin_of(roster.quorum, signing::own_name(node.name, node.identity)),
          node.identity, node.cosigner};
}

// What does not hold is passed over: `quorate audit verify` says so.
std::vector<status::Cosigner> cosigners_of(const home::Home& home, const home::Roster& roster,
                                           const home::RosterNode& node) {
  std::vector<status::Cosigner> found;
  const auto replica = audit::LedgerCopy::open(home.audit(), node.name);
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
  return node.policy_error.empty() ? "" : "its newer policy.toml is not in force";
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
                   root.lifecycle};
  for (const MemberStatus& member : root.members) {
    if (!member.is_usable) out.missing.push_back({member.name, member.problem});
  }
  return out;
}

}  // namespace

std::string name_of(const home::Roster& roster, const ed25519::Point& identity) {
  const home::RosterNode* const node = roster.find(identity);
  if (node != nullptr) return node->name;
  return to_hex(identity.bytes()).substr(0, 16) + "... (not in the roster)";
}

bool RootStatus::fails_a_trial() const {
  return std::ranges::any_of(lifecycle.notices, [](const Notice& notice) {
    return is_trial(notice) && notice.weight != Weight::note;
  });
}

std::size_t RootStatus::usable() const {
  return static_cast<std::size_t>(std::ranges::count_if(members, &MemberStatus::is_usable));
}

std::map<std::string, std::vector<std::string>> StatusReport::policies() const {
  std::map<std::string, std::vector<std::string>> found;
  for (const NodeStatus& node : nodes) {
    if (node.shows_policy()) found[node.policies].push_back(node.name);
  }
  return found;
}

bool StatusReport::has_unnamed_differences() const {
  if (policies().size() < 2) return false;
  return std::ranges::count(differences, Difference::Of::profile, &Difference::of) == 0 ||
         std::ranges::any_of(
             nodes, [](const NodeStatus& node) { return node.shows_policy() && !node.caller; });
}

std::vector<std::string> StatusReport::turning_away() const {
  std::vector<std::string> names;
  for (const NodeStatus& node : nodes) {
    if (node.rejects_client && !node.is_without_root) names.push_back(node.name);
  }
  return names;
}

bool StatusReport::is_partial() const {
  return !turning_away().empty() || std::ranges::any_of(roots, [](const RootStatus& root) {
    return root.lifecycle.is_in_use() &&
           !std::ranges::all_of(root.members, &MemberStatus::was_queried);
  });
}

bool StatusReport::is_view_of_guest() const {
  return std::ranges::all_of(
      nodes, [](const NodeStatus& node) { return !node.is_reachable || node.takes_for_guest(); });
}

wire::Health StatusReport::newest_documents() const {
  wire::Health newest;
  for (const NodeStatus& node : nodes) {
    if (node.health.bundle_version > newest.bundle_version) {
      newest.bundle_version = node.health.bundle_version;
      newest.bundle_expires = node.health.bundle_expires;
    }
    for (const wire::ListHealth& list : node.health.lists) {
      const auto known = std::ranges::find(newest.lists, list.root, &wire::ListHealth::root);
      if (known == newest.lists.end()) {
        newest.lists.push_back(list);
      } else if (list.number > known->number) {
        *known = list;
      }
    }
  }
  std::ranges::sort(newest.lists, {}, &wire::ListHealth::root);
  return newest;
}

SeenHeads see_heads(const home::Home& home, const home::Roster& roster,
                    const std::vector<rpc::NodeDescription>& answers,
                    const home::SeenNotes& before_asking) {
  const home::SeenLedgers seen(home);
  SeenHeads heads;
  for (const rpc::NodeDescription& answer : answers) {
    if (!answer.description || answer.description->checkpoint.empty()) continue;
    const home::RosterNode& node = answer.node;
    heads.emplace(
        node.name,
        seen.see({node.name,
                  ledger::origin_of(roster.quorum, signing::own_name(node.name, node.identity)),
                  node.identity},
                 answer.description->checkpoint, before_asking));
  }
  return heads;
}

std::uint64_t time_of_most(const std::vector<rpc::NodeDescription>& answers, std::uint64_t own_s) {
  std::vector<std::uint64_t> times_s = {own_s};
  for (const rpc::NodeDescription& answer : answers) {
    if (answer.description && answer.description->health.time_s != 0)
      times_s.push_back(answer.description->health.time_s);
  }
  return median_time(std::move(times_s), own_s);
}

bool StatusReport::may_differ_by_roots() const {
  // Where every node names its profiles, the rest are profiles of roots that some don't hold.
  const bool is_reported_by_all = std::ranges::all_of(
      nodes, [](const NodeStatus& node) { return !node.shows_policy() || node.caller; });
  const bool has_same_members = std::ranges::all_of(roots, [&](const auto& root) {
    return std::ssize(root.members) ==
           std::ranges::count(nodes, false, &NodeStatus::is_without_root);
  });
  return is_reported_by_all && !has_same_members;
}

rpc::UpdatedRoots inspect(rpc::NodeConnections& quorum, const home::Home& home,
                          const home::Roster& roster, rpc::Milliseconds timeout) {
  const rpc::Answers responses = rpc::call_all(quorum, rpc::describe_questions(quorum), timeout,
                                               rpc::WaitPolicy::first_failure);
  const std::vector<rpc::NodeDescription> first = rpc::descriptions(quorum, responses);
  rpc::UpdatedRoots seen = rpc::update_roots(
      quorum, {home::KnownRoots(home), roster, timeout, rpc::NewRoots::leave_unpinned}, first);
  // A replica that may not serve has had no say about roots, but it has answered, and says why.
  for (std::size_t i = 0; i < first.size(); ++i) {
    if (first[i].description || !responses[i] || !responses[i]->has_description()) continue;
    for (rpc::NodeDescription& answer : seen.answers) {
      if (answer.description || answer.node.identity != first[i].node.identity) continue;
      answer.description = rpc::decode_to_show(responses[i]->description(), answer.node);
    }
  }
  return seen;
}

std::string stale_roster_reason(
    const home::Roster& roster, const std::vector<rpc::NodeDescription>& answers,
    const std::function<bool(const ceremony::EpochRecord&)>& is_wanted) {
  const auto is_unlisted = [&](const ceremony::Member& member) {
    return roster.find(member.identity) == nullptr;
  };
  for (const auto& [node, description] : answers) {
    if (!description) continue;
    for (const rpc::DescribedRoot& root : description->roots) {
      if (root.state == wire::RootState::retired || !is_wanted(root.record) ||
          std::ranges::none_of(root.record.members.members, is_unlisted))
        continue;
      return "this home's roster seems out of date: " + node.name + " says that the root " +
             root.record.root + " has members that the roster lacks";
    }
  }
  return {};
}

StatusReport build_report(const ed25519::Point& client, const home::Roster& roster,
                          const rpc::UpdatedRoots& seen, std::uint64_t now_s,
                          const SeenHeads& heads, const BlameFiles& blames) {
  const std::vector<rpc::NodeDescription>& answers = seen.answers;
  StatusReport report;
  report.now_s = now_s;
  report.client = to_hex(client.bytes());
  const std::uint64_t agreed_s = time_of_most(answers, now_s);
  const std::string own_error = format_clock_error(now_s, agreed_s);
  if (!own_error.empty()) {
    report.own_clock = "this machine's clock is " + own_error +
                       " the nodes', so they may refuse its requests: check `timedatectl`";
  }
  for (const rpc::NodeDescription& answer : answers) {
    report.nodes.push_back(node_status(answer, heads, own_error.empty() ? now_s : agreed_s));
    if (has_no_root(answer.node, seen)) {
      report.nodes.back().is_without_root = true;
      // Nobody brings it new lists and bundles, and it signs nothing by its old ones.
      std::erase_if(report.nodes.back().faults, [](const wire::HealthFault& fault) {
        return fault.is_about_list() || fault.is_about_bundle();
      });
    }
    const auto found = blames.find(answer.node.name);
    if (found == blames.end()) continue;
    for (const home::Path& file : found->second)
      report.nodes.back().blames.push_back(file.string());
  }
  for (const auto& [root_name, root] : seen.roots) {
    report.roots.push_back(root_status(roster, root, answers, report));
  }
  report.old_roster = stale_roster_reason(
      roster, answers, [&](const auto& record) { return !seen.roots.contains(record.root); });
  report.differences = differences_in(report, seen);
  std::stable_partition(report.nodes.begin(), report.nodes.end(), [](const NodeStatus& node) {
    if (node.is_without_root && !node.is_reachable) return false;
    return !node.problem.empty() || !node.blames.empty() ||
           wire::refusing(node.faults, "") != nullptr;
  });
  std::ranges::stable_sort(report.roots, {}, [](const RootStatus& root) {
    return std::pair(!root.lifecycle.is_in_use(), root.survives());
  });
  return report;
}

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
