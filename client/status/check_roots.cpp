// The roots, their ceremonies, and what the timers keep fresh.

#include <algorithm>
#include <map>
#include <set>

#include "client/status/checks.h"
#include "platform/text/characters.h"
#include "platform/text/joined.h"
#include "proto/ceremony/format.h"
#include "proto/status/faults.h"

namespace quorate::doctor {
namespace {

using status::RootStatus;
using RootList = std::vector<std::string>;

// A root's certificate is announced a year before its end. From this close it is a problem.
constexpr std::uint64_t certificate_urgent_s = std::uint64_t{90} * 24 * 60 * 60;

// The first `quorate root …` that a message of ours advises. Never pass a node's own words: people
// paste what is advised into a shell.
std::string command_in(const std::string& words, const std::string& otherwise) {
  const std::size_t begin = words.find("`quorate root ");
  const std::size_t end = begin == std::string::npos ? begin : words.find('`', begin + 1);
  if (end == std::string::npos) return otherwise;
  const std::string command = words.substr(begin + 1, end - begin - 1);
  return is_made_of(command, Letters::any_case, " -_.,+=") ? command : otherwise;
}

std::string roots_named(const RootList& roots) {
  return (roots.size() == 1 ? "the root " : "the roots ") + joined(roots);
}

void check_members(const status::StatusReport& report, Checks& out) {
  std::set<std::string> unknown;
  std::map<std::pair<std::string, std::string>, RootList> unusable;  // by node and why
  for (const RootStatus& root : report.roots) {
    if (!root.life.is_in_use()) continue;
    for (const status::MemberStatus& member : root.members) {
      const bool has_notice =
          std::ranges::any_of(root.life.notices, [&](const status::Notice& one) {
            return one.node == member.name && one.code == member.problem;
          });
      const auto node = std::ranges::find(report.nodes, member.name, &status::NodeStatus::name);
      const bool is_fault =
          node != report.nodes.end() &&
          std::ranges::count(node->faults, member.problem, &health::Fault::code) > 0;
      if (!member.is_asked) {
        unknown.insert(member.name);
      } else if (!member.is_usable && !member.is_node_at_fault && !has_notice && !is_fault) {
        unusable[{member.name, member.problem}].push_back(root.record.root);
      }
    }
  }
  if (!unknown.empty()) {
    out.push_back({Level::problem, "roster_lacks_member",
                   "the roster lacks members of roots: " + joined(unknown) +
                       "; their operators print their cards with `quorate-node card DIR`",
                   "quorate roster add NODE.card", you});
  }
  for (const auto& [cause, roots] : unusable) {
    out.push_back({Level::problem, "member_unusable",
                   cause.first + " can't sign with " + roots_named(roots) + ": " + cause.second,
                   "journalctl -e -u quorate-node@" + cause.first, operators_of({cause.first})});
  }
}

Check advice_on_trial(const std::string& root, const status::Notice& notice) {
  Check check{notice.weight == status::Weight::note ? Level::note : Level::problem, notice.code,
              "root " + root + ": " + notice.words, "quorate-node policy check DIR",
              "each operator"};
  if (notice.code == "trial_administrators") {
    check.next = "quorate-node admit DIR NAME --role administrator --role operator";
  } else if (notice.code == "trial_skipped") {
    check.next = check.who = "";
  } else if (notice.code == "trial_holders") {
    check.next = "quorate revoke --renew";
    check.who = administrator;
  } else if (notice.code == "trial_renewal" || notice.code == "trial_own_key") {
    check.next = notice.code == "trial_renewal" ? "quorate revoke --renew && quorate krl make"
                                                : "quorate revoke --list";
    check.who = you;
  }
  return check;
}

void check_notices(const RootStatus& root, std::uint64_t now_s, Checks& out) {
  const std::string& name = root.record.root;
  for (const status::Notice& notice : root.life.notices) {
    if (notice.code.starts_with(status::trial_prefix)) {
      out.push_back(advice_on_trial(name, notice));
      continue;
    }
    if (notice.weight == status::Weight::note) continue;
    const bool is_decided = notice.code == "drill" || notice.code == "retiring";
    const bool is_far_off = notice.code == "few_reshares_left" ||
                            (notice.code == "certificate_ends" &&
                             root.life.certificate_until_s > now_s + certificate_urgent_s);
    Check check{is_decided || is_far_off ? Level::note : Level::problem, notice.code,
                "root " + name + ": " + notice.words, command_in(notice.words, "quorate status"),
                administrator};
    if (notice.code == "shares_old") check.next = "quorate root refresh " + name;
    if (is_decided) check.next = check.who = "";
    out.push_back(std::move(check));
  }
}

void check_waiting(const status::StatusReport& report, Checks& out) {
  for (const status::NodeStatus& node : report.nodes) {
    if (node.unaccepted.empty()) continue;
    std::vector<std::string> ceremonies;
    std::uint64_t until_s = UINT64_MAX;
    for (const status::Unaccepted& one : node.unaccepted) {
      ceremonies.push_back(one.what + " of " + one.root);
      until_s = std::min(until_s, one.until_s);
    }
    out.push_back({Level::problem, "ceremony_waits",
                   "waiting at " + node.name + " until " + ceremony::format_minute(until_s) + ": " +
                       joined(ceremonies),
                   "quorate-node accept " + folder_of({node.name}) + " --all --key KEY",
                   operators_of({node.name})});
  }
}

void check_spare_nodes(const status::StatusReport& report, Checks& out) {
  RootList down;
  RootList worn;
  RootList by_design;
  RootList sound;
  for (const RootStatus& root : report.roots) {
    if (!root.life.is_in_use()) continue;
    const bool has_all = root.usable() == root.members.size();
    if (root.survives() == 0) {
      (has_all ? by_design : worn).push_back(root.record.root);
    } else {
      (root.survives() < 0 ? down : sound).push_back(root.record.root);
    }
  }
  const std::string afterwards = "you, once the problems above are mended";
  if (!down.empty()) {
    out.push_back({Level::problem, "root_cannot_sign",
                   "too few nodes are left to sign with " + roots_named(down), "quorate status",
                   afterwards});
  }
  if (!worn.empty()) {
    out.push_back({Level::problem, "no_spare_node",
                   "no spare node is left for " + roots_named(worn), "quorate status", afterwards});
  }
  if (!by_design.empty()) {
    out.push_back({Level::note, "needs_all_members",
                   "every member is needed to sign with " + roots_named(by_design) +
                       ": there is no spare node",
                   "quorate root reshare --help", administrator});
  }
  if (!sound.empty())
    out.push_back({Level::ok, "roots", "there is a spare node for " + roots_named(sound)});
}

void check_default_roots(const Facts& facts, Checks& out) {
  const status::StatusReport& report = *facts.quorum;
  const bool is_all_seen = std::ranges::all_of(report.nodes, [](const status::NodeStatus& node) {
    return node.shows_roots() || node.is_without_root;
  });
  if (report.roots.empty() && is_all_seen) {
    out.push_back({Level::problem, "no_roots", "the quorum has no root yet",
                   "quorate setup roots --domain DOMAIN", administrator});
    return;
  }
  for (const Facts::DefaultRoot& chosen : facts.default_roots) {
    const auto root = std::ranges::find_if(
        report.roots, [&](const RootStatus& one) { return one.record.root == chosen.root; });
    const bool is_known = root != report.roots.end();
    if (is_known ? root->life.is_in_use() : !is_all_seen) continue;
    out.push_back({Level::problem, "default_root",
                   "the default " + chosen.key + " is " + chosen.root +
                       (is_known ? ", which is " + formatted(root->life.state)
                                 : ", and there is no such root"),
                   "quorate defaults " + chosen.key + "=", you});
  }
}

Check advice_on_date(const health::Fault& fault) {
  Check check{Level::problem, fault.code, fault.words, "quorate revoke --renew", administrator};
  if (fault.code == "list_overdue" || fault.code == "list_ends") {
    check.next =
        "sudo systemctl start quorate-renew.service && sudo systemctl enable --now "
        "quorate-renew.timer";
    check.who = "an administrator, on the timer's machine";
  } else if (fault.code == "list_large") {
    check.next += " --batch";
  } else if (fault.code.starts_with("bundle_")) {
    check.next = "quorate trust renew";
  }
  return check;
}

}  // namespace

void check_roots(const Facts& facts, Checks& out) {
  const status::StatusReport& report = *facts.quorum;
  check_members(report, out);
  check_waiting(report, out);
  for (const RootStatus& root : report.roots) check_notices(root, facts.now_s, out);
  // Whom the nodes turn away knows nothing about their health.
  if (report.turning_away().empty()) check_spare_nodes(report, out);
  check_default_roots(facts, out);
  for (const std::string& line : facts.expiring_keys) {
    out.push_back({Level::problem, "key_expires", line,
                   command_in(line, "quorate root certify --help"), administrator});
  }
}

// Each node's own word is judged, so that one node can't hide that the others' list is overdue.
void check_lists(const Facts& facts, Checks& out) {
  const status::StatusReport& report = *facts.quorum;
  const health::Health newest = report.newest_documents();
  const std::vector<health::Fault> of_newest = status::faults_of(newest, facts.now_s);
  std::set<std::string> said;
  for (const status::NodeStatus& node : report.nodes) {
    for (const health::Fault& fault : node.faults) {
      if (!is_of_dates(fault) || !said.insert(fault.words).second) continue;
      Check check = advice_on_date(fault);
      if (std::ranges::count(of_newest, fault.code, &health::Fault::code) == 0) {
        check.what = node.name + ": " + check.what;
        check.next =
            fault.code.starts_with("list_") ? "quorate revoke --renew" : "quorate trust update";
        check.who = administrator;
      }
      out.push_back(std::move(check));
    }
  }
  if (!said.empty()) return;
  for (const health::List& list : newest.lists) {
    out.push_back({Level::ok, "list",
                   "the revocation list of " + list.root +
                       ", and the CRLs made from it, last until " +
                       ceremony::format_minute(list.next_update)});
  }
  if (newest.bundle_version != 0) {
    out.push_back(
        {Level::ok, "bundle",
         "the trust bundle lasts until " + ceremony::format_minute(newest.bundle_expires)});
  }
  const bool can_revoke = std::ranges::any_of(report.roots, [](const RootStatus& root) {
    return root.life.is_in_use() && root.record.purpose == "revocation";
  });
  if (can_revoke && newest.lists.empty()) {
    out.push_back({Level::note, "no_list", "no revocation list was signed yet, so no timer runs",
                   "sudo quorate setup timer --from " + shell_word(facts.home.path),
                   administrator});
  }
}

}  // namespace quorate::doctor
