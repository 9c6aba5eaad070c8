// The nodes, what they take this client for, and their policies.

#include <algorithm>
#include <map>
#include <set>

#include "client/status/checks.h"
#include "crypto/base/printable.h"
#include "platform/text/joined.h"
#include "proto/encoding/reader.h"
#include "proto/wire/person_card.h"

namespace quorate::doctor {
namespace {

using status::Difference;
using status::NodeStatus;
using NodeList = std::vector<std::string>;

constexpr const char* set_clock = "sudo timedatectl set-ntp true";

std::string read_log(const std::string& node) { return "journalctl -e -u quorate-node@" + node; }

std::string admit_command(const Facts& facts, const NodeList& nodes) {
  std::set<std::string> groups;  // as the nodes that know him have it
  for (const NodeStatus& node : facts.quorum->nodes) {
    if (!node.caller) continue;
    for (const std::string& group : node.caller->groups) {
      if (layout::is_name(group)) groups.insert(group);
    }
  }
  // One node's word is no reason to put somebody into several groups.
  return "quorate-node admit " + folder_of(nodes) + " " + own_name(facts) + ".card --group " +
         (groups.size() == 1 ? *groups.begin() : "GROUP");
}

std::string send_card(const Facts& facts) {
  return "; send the card that `quorate join " + own_name(facts) + " -o " + own_name(facts) +
         ".card` writes";
}

void check_node(const NodeStatus& node, Checks& out) {
  const std::string& name = node.name;
  const std::string owner = operators_of({name});
  if (node.is_rewritten) {
    out.push_back({Level::problem, "ledger_rewritten",
                   "the ledger of " + name + " was cut or rewritten: " + node.ledger_problem,
                   "quorate audit pull", "an auditor"});
  } else if (!node.ledger_problem.empty()) {
    out.push_back({Level::problem, "ledger_invalid",
                   "the ledger of " + name + ": " + node.ledger_problem, "quorate audit pull",
                   "an auditor"});
  }
  if (!node.blames.empty()) {
    out.push_back({Level::problem, "node_lied", name + " has signed a wrong partial signature",
                   "quorate blame list", you});
  }
  if (node.is_without_root) {
    if (node.is_reachable) return;
    out.push_back({Level::note, "node_without_root",
                   name + " belongs to no root, and is not needed", "quorate roster remove " + name,
                   you});
    return;
  }
  if (!node.is_reachable && !node.turns_away) {
    out.push_back({Level::problem, "node_unreachable", name + " does not answer: " + node.problem,
                   "systemctl status quorate-node@" + name, owner});
  }
  if (!node.is_reachable) return;
  if (node.custody_state != "ready") {
    out.push_back({Level::problem, "custody", name + " has no keys at hand: " + node.custody_state,
                   read_log(name), owner});
  }
  if (!node.policy_trouble.empty()) {
    out.push_back({Level::problem, "policy_not_loaded",
                   name + " could not load its newer files: " + node.policy_trouble,
                   "quorate-node check " + folder_of({name}), owner});
  }
  for (const health::Fault& fault : node.faults) {
    const std::string& code = fault.code;
    if (is_of_dates(fault) || code == health::clock_off) continue;  // they have checks of their own
    Check check{Level::problem, code, name + ": " + fault.words, read_log(name), owner};
    if (code == "older_release") {
      check.next = "sudo apt install --only-upgrade quorate-node";
    } else if (code == health::disk_unwritable) {
      check.next = "df -h " + folder_of({name});
    } else if (code == health::restart_needed) {
      check.next = "sudo systemctl restart quorate-node@" + name;
    } else if (code == health::database_unavailable || code == health::settings_differ) {
      check.next = "quorate-node check " + folder_of({name});
    } else if (code == health::database_rolled_back || code == health::proofs_missing ||
               code == health::replica_down) {
      check.next = "quorate-node database status " + folder_of({name});
    } else if (code == "no_profile" || code == "no_crl_profile") {
      check.next = "quorate-node policy check " + folder_of({name});
    }
    out.push_back(std::move(check));
  }
}

std::string rights_of(const details::Caller& caller) {
  if (caller.is_guest()) return "a guest, who may only log in";
  std::string out = caller.person.empty() ? "the client " + caller.client : caller.person;
  if (!caller.person.empty()) out += ", in the groups " + joined_or(caller.groups, "(none)");
  return printable(out + ", with the roles " + joined_or(caller.roles, "(none)"));
}

Check advice_on(const Difference& one) {
  const std::string folder = folder_of({one.node});
  Check check{Level::problem, std::string(name(one.of)) + "_differs", formatted(one),
              "quorate-node people " + folder, operators_of({one.node})};
  if (one.of == Difference::Of::profile || one.how != Difference::How::differs) {
    check.what += "; compare with a copy of the policy of " + one.from.front();
    check.next = "quorate-node policy diff " + folder + " POLICY-OF-" + one.from.front();
    return check;
  }
  const auto admit = [&](const NodeList& nodes, const std::string& person) {
    if (!card::is_person_name(person) || !layout::is_name(one.name)) return;
    check.next =
        "quorate-node admit " + folder_of(nodes) + " " + person + ".card --group " + one.name;
    check.who = operators_of(nodes) + ", if " + person + " belongs in that group";
  };
  if (!one.lacks.empty()) {
    admit({one.node}, one.lacks.front());
  } else if (!one.adds.empty()) {
    admit(one.from, one.adds.front());
  }
  return check;
}

}  // namespace

void check_clocks(const Facts& facts, Checks& out) {
  const std::size_t before = out.size();
  if (!facts.quorum->own_clock.empty())
    out.push_back({Level::problem, "own_clock_off", facts.quorum->own_clock, set_clock, you});
  bool is_compared = false;
  for (const NodeStatus& node : facts.quorum->nodes) {
    if (node.is_without_root) continue;
    is_compared = is_compared || node.health.time_s != 0;
    const auto off = std::ranges::find(node.faults, health::clock_off, &health::Fault::code);
    if (off == node.faults.end()) continue;
    out.push_back({Level::problem, off->code, node.name + ": " + off->words, set_clock,
                   operators_of({node.name})});
  }
  if (is_compared && out.size() == before) out.push_back({Level::ok, "clocks", "the clocks agree"});
}

void check_nodes(const Facts& facts, Checks& out) {
  const status::StatusReport& report = *facts.quorum;
  if (const NodeList nodes = report.turning_away(); !nodes.empty()) {
    out.push_back({Level::problem, "client_unknown",
                   enumerated(nodes, " and ") + (nodes.size() == 1 ? " doesn't" : " don't") +
                       " know this computer yet" + send_card(facts),
                   admit_command(facts, nodes), operators_of(nodes)});
  }
  NodeList answering;
  for (const NodeStatus& node : report.nodes) {
    check_node(node, out);
    if (node.is_reachable) answering.push_back(node.name);
  }
  if (!answering.empty())
    out.push_back({Level::ok, "nodes", "these nodes answer: " + joined(answering)});
}

void check_rights(const Facts& facts, Checks& out) {
  std::map<std::string, NodeList> by_rights;
  std::set<std::set<std::string>> roles;
  NodeList without_key;
  NodeList taking_for_guest;
  for (const NodeStatus& node : facts.quorum->nodes) {
    if (!node.caller || node.is_without_root) continue;
    const details::Caller& caller = *node.caller;
    by_rights[rights_of(caller)].push_back(node.name);
    if (caller.is_guest()) {
      taking_for_guest.push_back(node.name);
      continue;
    }
    roles.emplace(caller.roles.begin(), caller.roles.end());
    if (!facts.fingerprint.empty() && !caller.keys.empty() &&
        std::ranges::count(caller.keys, facts.fingerprint) == 0) {
      without_key.push_back(node.name);
    }
  }
  // Whoever joined under a name wants more than to log in.
  if (!taking_for_guest.empty() && (!roles.empty() || !facts.name.empty())) {
    out.push_back({Level::problem, "client_is_guest",
                   "this computer is only a guest at " + joined(taking_for_guest) +
                       ", and may only log in there: those nodes don't know this computer yet" +
                       send_card(facts),
                   admit_command(facts, taking_for_guest), operators_of(taking_for_guest)});
  }
  if (!without_key.empty()) {
    out.push_back(
        {Level::problem, "key_unknown",
         "the key " + facts.key.path + " is not yours at " + joined(without_key) + send_card(facts),
         "quorate-node admit " + folder_of(without_key) + " " + own_name(facts) + ".card --add",
         operators_of(without_key)});
  }
  std::vector<std::string> parts;
  parts.reserve(by_rights.size());
  for (const auto& [rights, nodes] : by_rights)
    parts.push_back("at " + joined(nodes) + " you are " + rights);
  if (roles.size() > 1) {
    out.push_back({Level::problem, "roles_differ", "your roles differ: " + joined(parts, "; "),
                   "quorate-node admit DIR " + own_name(facts) + ".card --role ROLE",
                   "the operator of each node where a role is missing"});
  } else if (!parts.empty()) {
    out.push_back({Level::ok, "rights", joined(parts, "; ")});
  }
}

void check_policies(const Facts& facts, Checks& out) {
  const status::StatusReport& report = *facts.quorum;
  for (const Difference& one : report.differences) out.push_back(advice_on(one));
  if (report.has_unnamed_differences()) {
    std::vector<std::string> sides;
    for (const auto& [hash, nodes] : report.policies()) sides.push_back(joined(nodes));
    out.push_back({report.may_differ_by_roots() ? Level::note : Level::problem, "policies_differ",
                   "the profiles of " + joined(sides, " differ from those of "),
                   "quorate-node policy diff POLICY-A POLICY-B", "the operators"});
  }
  if (report.do_policies_agree() &&
      std::ranges::count_if(report.nodes, &NodeStatus::shows_policy) > 1)
    out.push_back({Level::ok, "policies", "the policies of the nodes that answer agree"});
}

}  // namespace quorate::doctor
