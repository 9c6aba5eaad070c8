#include "client/cli/format_status.h"

#include <algorithm>

#include "crypto/base/hex.h"
#include "crypto/base/printable.h"
#include "platform/text/strings.h"
#include "proto/ceremony/format.h"
#include "proto/status/overview.h"

namespace quorate::cli {
namespace {

using status::NodeStatus;
using status::RootStatus;
using status::StatusReport;

std::string format_failures(const RootStatus& root) {
  if (!root.lifecycle.is_in_use()) return status::formatted(root.lifecycle.state);
  const long survives = root.survives();
  if (survives < 0) return "can't sign: " + std::to_string(-survives) + " more needed";
  if (root.fails_a_trial()) return "FAILS A TRIAL";
  if (survives == 0) return "signs, but has no spare node";
  return "survives " + std::to_string(survives) + (survives == 1 ? " failure" : " failures");
}

std::string format_blames(const NodeStatus& node) {
  if (node.blames.empty()) return {};
  return "    IT LIED: it signed a wrong partial signature, and is asked last until `quorate blame "
         "clear " +
         node.name + "`\n    `quorate audit verify --blame " + node.blames.front() +
         "` shows the proof to anybody\n";
}

// The cause stands at the top.
std::string format_absence(const NodeStatus& node) {
  if (node.is_without_root) {
    return "belongs to no root, and is not needed: `quorate roster remove " + node.name +
           "` forgets it";
  }
  return node.rejects_client ? "does not know this computer" : "does not answer";
}

std::string format_nodes(const std::vector<NodeStatus>& nodes) {
  std::size_t name_width = 0;
  std::size_t operator_width = 0;
  for (const NodeStatus& node : nodes) {
    name_width = std::max(name_width, node.name.size());
    operator_width = std::max(operator_width, node.operator_name.size());
  }
  std::string out = "nodes\n";
  for (const NodeStatus& node : nodes) {
    out += "  " + padded(node.name, name_width) + "  " +
           padded(node.operator_name, operator_width) + "  ";
    if (!node.is_reachable) {
      out += format_absence(node) + "\n" + format_blames(node);
      continue;
    }
    out += node.version.empty() ? "answers" : "answers  version " + printable(node.version);
    out += "  custody " + node.custody + ": " + node.custody_state;
    if (node.ledger) {
      out += "  ledger " + std::to_string(node.ledger->tree.size) + " records, hash " +
             to_hex(node.ledger->tree.root).substr(0, 16);
    }
    out += "\n" + format_blames(node);
    if (!node.health.replicas.empty())
      out += "    replicas: " + status::format_replicas(status::replicas_of(node.health)) + "\n";
    if (node.is_without_root) out += "    it belongs to no root\n";
    if (!node.rude.empty()) out += "    RUDE, as it was told to be; " + node.rude + "\n";
    if (!node.policy_error.empty()) {
      out += "    its newer policy.toml is not in force: " + node.policy_error + "\n";
    }
    if (node.is_rewritten) {
      out += "    ITS LEDGER WAS CUT OR REWRITTEN: " + node.ledger_problem +
             "\n    do not trust it until its operator explains; `quorate audit pull` "
             "keeps the proof\n";
    } else if (!node.ledger_problem.empty()) {
      out += "    its ledger: " + node.ledger_problem + "\n";
    }
  }
  return out;
}

// Only where they differ.
std::string format_policies(const StatusReport& report) {
  if (report.do_policies_agree()) return {};
  std::string out = "policies differ: these nodes do not allow the same requests\n";
  for (const status::Difference& difference : report.differences)
    out += "  " + formatted(difference) + "\n";
  if (!report.has_unnamed_differences()) return out + "  `quorate doctor` shows how to fix this\n";
  for (const auto& [hash, nodes] : report.policies()) {
    out += "  " + hash.substr(0, 16) + " ";
    for (const std::string& node : nodes) out += " " + node;
    out += "\n";
  }
  return out + "  `quorate-node policy diff A B` compares two of their policy.toml files\n";
}

std::string format_alarms(const StatusReport& report) {
  std::string out;
  for (const RootStatus& root : report.roots) {
    for (const status::Notice& notice : root.lifecycle.notices) {
      if (notice.weight != status::Weight::alarm) continue;
      out += "ALARM: root " + root.record.root + ": " + notice.message + "\n";
    }
  }
  return out;
}

std::string format_outage(const StatusReport& report) {
  bool has_root = false;
  for (const RootStatus& root : report.roots) {
    if (!root.lifecycle.is_in_use()) continue;
    if (root.survives() >= 0) return "";
    has_root = true;
  }
  if (!has_root || report.is_partial()) return "";
  return status::outage_headline(report.nodes) + " `quorate doctor` says who should do what.\n";
}

std::string format_newcomer(const StatusReport& report) {
  const std::vector<std::string> nodes = report.turning_away();
  if (nodes.empty()) return "";
  const bool is_known = std::ranges::any_of(report.nodes, &NodeStatus::is_reachable);
  const std::string subject = is_known ? joined(nodes) : "the nodes";
  return "  " + subject + (is_known && nodes.size() == 1 ? " doesn't" : " don't") +
         " know this computer yet: send the operators the card that `quorate join NAME` prints, "
         "for `quorate admit CARD`; with local files each runs `quorate-node admit DIR CARD`\n";
}

// Each cause once, however many roots it concerns.
std::string format_faults(const StatusReport& report) {
  std::string out = format_newcomer(report);
  if (!report.own_clock.empty()) out += "  " + report.own_clock + "\n";
  for (const NodeStatus& node : report.nodes) {
    if (node.is_without_root || node.rejects_client) continue;
    if (!node.is_reachable) {
      out += "  " + node.name + " does not answer: " + node.problem + "\n";
    } else if (node.custody_state != wire::custody_ready) {
      out += "  " + node.name + " has no keys available: " + node.custody_state + "\n";
    }
  }
  for (const status::Problem& problem : status::faults_of_nodes(report))
    out += "  " + problem.message + "\n";
  return out.empty() ? out : "needs attention\n" + out;
}

std::string format_documents(const wire::Health& newest) {
  std::string out;
  for (const wire::ListHealth& list : newest.lists) {
    out += "  revocation list " + std::to_string(list.number) + " of " + list.root + ", " +
           std::to_string((list.bytes + 1023) / 1024) + " KiB, until " +
           ceremony::format_minute(list.next_update) + "\n";
  }
  if (newest.bundle_version != 0) {
    out += "  trust bundle " + std::to_string(newest.bundle_version) + ", until " +
           ceremony::format_minute(newest.bundle_expires) + "\n";
  }
  return out.empty() ? out : "lists and bundle\n" + out;
}

Json documents_json(const wire::Health& node_health) {
  Json lists = Json::array();
  for (const wire::ListHealth& list : node_health.lists) {
    lists.push_back({{"root", list.root},
                     {"number", list.number},
                     {"next_update", list.next_update},
                     {"bytes", list.bytes}});
  }
  return {{"lists", lists},
          {"bundle_expires",
           node_health.bundle_version == 0 ? Json() : Json(node_health.bundle_expires)}};
}

Json faults_json(const NodeStatus& node) {
  Json out = Json::array();
  for (const wire::HealthFault& fault : node.faults) {
    out.push_back({{"code", fault.code.text()},
                   {"root", fault.root},
                   {"refuses", fault.refuses},
                   {"text", fault.message}});
  }
  return out;
}

Json replicas_json(const NodeStatus& node) {
  Json out = Json::array();
  for (const wire::ReplicaHealth& replica : status::replicas_of(node.health)) {
    out.push_back({{"name", replica.name},
                   {"state", replica.state.text()},
                   {"release", replica.release},
                   {"heard", replica.heard_s},
                   {"answered", replica.is_self}});
  }
  return out;
}

std::string node_problem_text(const NodeStatus& node) {
  const wire::HealthFault* const fault = wire::refusing(node.faults, "");
  return node.problem.empty() && fault != nullptr ? fault->message : node.problem;
}

std::string format_unaccepted(const StatusReport& report) {
  std::string out;
  for (const NodeStatus& node : report.nodes) {
    for (const status::Unaccepted& unaccepted : node.unaccepted)
      out += "  " + status::formatted(unaccepted, report.now_s) + "\n";
  }
  return out.empty() ? out : "waiting for operators\n" + out;
}

Json unaccepted_json(const NodeStatus& node) {
  Json out = Json::array();
  for (const status::Unaccepted& unaccepted : node.unaccepted) {
    out.push_back({{"id", unaccepted.id},
                   {"what", unaccepted.what},
                   {"root", unaccepted.root},
                   {"until", unaccepted.until_s},
                   {"command", unaccepted.command()}});
  }
  return out;
}

Json lifecycle_json(const status::Lifecycle& lifecycle) {
  Json missing = Json::array();
  for (const status::Missing& member : lifecycle.missing_from_refresh)
    missing.push_back(member.node);
  Json notices = Json::array();
  for (const status::Notice& notice : lifecycle.notices) {
    notices.push_back(
        {{"code", notice.code.text()}, {"node", notice.node}, {"text", notice.message}});
  }
  const auto or_null = [](std::uint64_t value) { return value == 0 ? Json() : Json(value); };
  return {{"state", status::name(lifecycle.state)},
          {"epoch", lifecycle.epoch},
          {"imported", lifecycle.is_imported},
          {"shares_since", or_null(lifecycle.shares_since_s)},
          {"refresh_every_s", or_null(lifecycle.refresh_every_s)},
          {"certificate_until", or_null(lifecycle.certificate_until_s)},
          {"reshares_left", lifecycle.reshares_left ? Json(*lifecycle.reshares_left) : Json()},
          {"missing_from_refresh", missing},
          {"notices", notices}};
}

std::string format_successors(const RootStatus& root, std::uint64_t now_s) {
  std::string out;
  for (const status::NamedSuccessor& successor : root.successors) {
    out += "    is replaced by " + successor.by + " at " + joined(successor.nodes) + "; ";
    if (successor.renewals_from == 0) {
      out += "renewals have no date to move yet";
    } else {
      out += (successor.renewals_from <= now_s ? "renewals move since " : "renewals move from ") +
             ceremony::format_minute(successor.renewals_from);
    }
    const std::size_t threshold = root.record.members.threshold;
    const bool is_alone = root.successors.size() == 1 && successor.nodes.size() < threshold;
    out += is_alone ? " (it takes " + std::to_string(threshold) + " nodes)\n" : "\n";
  }
  return out;
}

Json successors_json(const RootStatus& root) {
  Json out = Json::array();
  for (const status::NamedSuccessor& successor : root.successors) {
    out.push_back(
        {{"by", successor.by},
         {"renewals_from", successor.renewals_from == 0 ? Json() : Json(successor.renewals_from)},
         {"nodes", successor.nodes}});
  }
  return out;
}

Json differences_json(const StatusReport& report) {
  Json out = Json::array();
  for (const status::Difference& difference : report.differences) {
    out.push_back({{"node", difference.node},
                   {"kind", name(difference.of)},
                   {"name", difference.name},
                   {"how", name(difference.how)},
                   {"from", difference.from},
                   {"lacks", difference.lacks},
                   {"adds", difference.adds},
                   {"text", formatted(difference)}});
  }
  return out;
}

std::string format_client(const StatusReport& report) {
  const std::string out = "this client\n  identity " + report.client + "\n";
  std::vector<std::string> nodes;
  for (const NodeStatus& node : report.nodes) {
    if (node.takes_for_guest()) nodes.push_back(node.name);
  }
  if (nodes.empty()) return out;
  return out + "  is a guest at " + joined(nodes) +
         ", and may only use `quorate login` there; for more, send the operators the card that "
         "`quorate join NAME` prints\n";
}

std::string format_no_roots(const StatusReport& report) {
  if (std::ranges::all_of(report.nodes, &NodeStatus::shows_roots))
    return "  none yet: `quorate setup roots` makes the usual ones, `quorate root create` any "
           "other\n";
  return "  none is known here, and not every node could be asked\n";
}

std::string format_roots(const StatusReport& report) {
  const std::vector<RootStatus>& roots = report.roots;
  std::size_t width = 0;
  for (const RootStatus& root : roots) width = std::max(width, root.record.root.size());
  std::string out = "roots\n";
  for (const RootStatus& root : roots) {
    out += "  " + padded(root.record.root, width) + "  " + padded(root.record.purpose, 11) + "  " +
           std::to_string(root.record.members.threshold) + " of " +
           std::to_string(root.members.size()) + ", " + std::to_string(root.usable()) +
           " usable: " + format_failures(root) + "\n";
    for (const status::MemberStatus& member : root.members) {
      if (member.is_usable || member.is_node_at_fault || !root.lifecycle.is_in_use()) continue;
      out += "    not " + member.name + ": " + member.problem + "\n";
    }
    out += "    " + status::format_shares(root.lifecycle, report.now_s) + "\n";
    out += format_successors(root, report.now_s);
    for (const status::Notice& notice : root.lifecycle.notices) {
      // Both stand at the top.
      if (notice.weight == status::Weight::alarm || notice.code == wire::FaultCode::older_release)
        continue;
      out += "    " + notice.message + "\n";
    }
  }
  if (roots.empty()) out += format_no_roots(report);
  return out;
}

}  // namespace

Exit exit_of(const StatusReport& report) {
  if (std::ranges::any_of(report.nodes, &NodeStatus::is_rewritten)) return Exit::refused;
  if (!format_alarms(report).empty()) return Exit::refused;
  const bool has_dead_root = std::ranges::any_of(report.roots, [](const RootStatus& root) {
    return root.lifecycle.is_in_use() && root.survives() < 0;
  });
  const bool has_node = std::ranges::any_of(report.nodes, &NodeStatus::shows_roots);
  if (has_dead_root || !has_node) return Exit::too_few;
  return std::ranges::any_of(report.roots, &RootStatus::fails_a_trial) ? Exit::refused : Exit::done;
}

std::string formatted(const StatusReport& report) {
  return format_alarms(report) + format_outage(report) + format_faults(report) +
         format_policies(report) + format_roots(report) +
         format_documents(report.newest_documents()) + format_unaccepted(report) +
         format_nodes(report.nodes) + format_client(report);
}

Json json_of(const home::Roster& roster, const StatusReport& report) {
  Json roots = Json::array();
  for (const RootStatus& root : report.roots) {
    Json members = Json::array();
    for (const status::MemberStatus& member : root.members) {
      members.push_back(
          {{"name", member.name}, {"usable", member.is_usable}, {"trouble", member.problem}});
    }
    roots.push_back({{"name", root.record.root},
                     {"purpose", root.record.purpose},
                     {"threshold", root.record.members.threshold},
                     {"usable", root.usable()},
                     {"survives", root.survives()},
                     {"pinned", root.is_pinned},
                     {"members", members},
                     {"successors", successors_json(root)}});
    roots.back().update(lifecycle_json(root.lifecycle));
  }
  Json nodes = Json::array();
  for (const NodeStatus& node : report.nodes) {
    Json ledger = nullptr;
    if (node.ledger) {
      ledger = {{"size", node.ledger->tree.size}, {"root", to_hex(node.ledger->tree.root)}};
    }
    nodes.push_back({{"name", node.name},
                     {"operator", node.operator_name},
                     {"address", node.address},
                     {"reachable", node.is_reachable},
                     {"trouble", node_problem_text(node)},
                     {"faults", faults_json(node)},
                     {"replicas", replicas_json(node)},
                     {"custody", node.custody},
                     {"custody_state", node.custody_state},
                     {"version", node.version},
                     {"policies", node.policies},
                     {"policy_trouble", node.policy_error},
                     {"rude", node.rude},
                     {"ledger", ledger},
                     {"ledger_trouble", node.ledger_problem},
                     {"ledger_rewritten", node.is_rewritten},
                     {"waiting", unaccepted_json(node)},
                     {"blames", node.blames},
                     {"turns_away", node.rejects_client},
                     {"without_root", node.is_without_root}});
    nodes.back().update(documents_json(node.health));
  }
  Json out = {{"quorum", roster.quorum},
              {"client", report.client},
              {"roots", roots},
              {"nodes", nodes},
              {"policies_agree", report.do_policies_agree()},
              {"differences", differences_json(report)},
              {"clock_trouble", report.own_clock}};
  out.update(documents_json(report.newest_documents()));
  return out;
}

}  // namespace quorate::cli
