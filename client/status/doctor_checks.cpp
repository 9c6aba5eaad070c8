#include "client/status/doctor_checks.h"

#include <algorithm>
#include <map>
#include <set>

#include "crypto/base/printable.h"
#include "platform/text/display.h"
#include "platform/text/strings.h"
#include "proto/ceremony/format.h"
#include "proto/encoding/layout.h"
#include "proto/statement/statement.h"
#include "proto/status/overview.h"
#include "proto/wire/cards.h"

namespace quorate::status {

using Checks = std::vector<Check>;

void check_home(const Facts& facts, Checks& out);
void check_units(const Facts& facts, Checks& out);
void check_own_certificate(const Facts& facts, Checks& out);
// These need `facts.quorum`.
void check_clocks(const Facts& facts, Checks& out);
void check_nodes(const Facts& facts, Checks& out);
void check_rights(const Facts& facts, Checks& out);
void check_policies(const Facts& facts, Checks& out);
void check_roots(const Facts& facts, Checks& out);
void check_lists(const Facts& facts, Checks& out);

// About the end or the size of a revocation list or trust bundle: check_lists() has these.
bool is_of_dates(const wire::HealthFault& fault);

inline constexpr const char* you = "you";
inline constexpr const char* administrator = "an administrator";
// `the operator of bravo`, `the operators of alpha and bravo`
std::string operators_of(const std::vector<std::string>& nodes);
// Where packages keep a node's files. `DIR` for several nodes.
std::string folder_of(const std::vector<std::string>& nodes);
// The home's name, or NAME.
std::string own_name(const Facts& facts);

namespace {

constexpr unsigned others_write = 0022;
constexpr unsigned others_use = 0077;

bool is_guest(const Facts& facts) {
  return facts.quorum &&
         std::ranges::any_of(facts.quorum->nodes, &status::NodeStatus::takes_for_guest);
}

std::string edit_command(const FileFacts& file) { return "$EDITOR " + shell_argument(file.path); }

void check_identity(const Facts& facts, Checks& out) {
  const FileFacts& file = facts.identity;
  if (!file.is_there) {
    out.push_back({Level::problem, CheckCode::no_identity,
                   "the home has no identity.key, by which the nodes know this computer",
                   "quorate join " + own_name(facts), you});
  } else if ((file.mode & others_use) != 0) {
    out.push_back({Level::problem, CheckCode::identity_mode,
                   "other users have access to " + file.path,
                   "chmod 600 " + shell_argument(file.path), you});
  } else if (!file.problem.empty()) {
    out.push_back({Level::problem, CheckCode::identity_unusable,
                   file.problem + "; with a new one, the operators must admit this computer again",
                   "mv " + shell_argument(file.path) + " " + shell_argument(file.path + ".old") +
                       " && quorate join " + own_name(facts),
                   you});
  }
}

void check_key(const Facts& facts, Checks& out) {
  const FileFacts& key = facts.key;
  const std::string choose = "quorate defaults key=~/.ssh/id_ed25519";
  if (key.path.empty()) {
    if (is_guest(facts)) return;
    out.push_back({Level::note, CheckCode::no_key,
                   "the home names no key, so each request needs --key", choose, you});
  } else if (!key.is_there) {
    out.push_back({Level::problem, CheckCode::key_missing,
                   "the home's key " + key.path +
                       " is not there; restore it, or name the one that you use (an administrator "
                       "also sets admin_key)",
                   "quorate defaults key=FILE", you});
  } else if ((key.mode & others_use) != 0 && !key.path.ends_with(".pub")) {
    out.push_back({Level::problem, CheckCode::key_mode,
                   "other users have access to " + key.path + ", so ssh-keygen refuses to use it",
                   "chmod 600 " + shell_argument(key.path), you});
  } else {
    out.push_back({Level::ok, PassedCheck::key, "the key is " + key.path});
  }
}

using NodeList = std::vector<std::string>;

constexpr const char* set_clock = "sudo timedatectl set-ntp true";

std::string read_log(const std::string& node) { return "journalctl -e -u quorate-node@" + node; }

// A problem of a client that `nodes` don't know, with the command that admits it.
Check not_admitted(const Facts& facts, const NodeList& nodes, CheckCode code, std::string message) {
  if (facts.has_link)
    return {Level::problem, code, std::move(message),
            "quorate admit " + own_name(facts) + ".card --group GROUP",
            "an operator, unless you were dismissed"};
  std::set<std::string> groups;  // as the nodes that know him have it
  for (const NodeStatus& node : facts.quorum->nodes) {
    if (!node.caller) continue;
    for (const std::string& group : node.caller->groups) {
      if (encoding::is_name(group)) groups.insert(group);
    }
  }
  // One node's word is no reason to put somebody into several groups.
  return {Level::problem, code, std::move(message),
          "quorate-node admit " + folder_of(nodes) + " " + own_name(facts) + ".card --group " +
              (groups.size() == 1 ? *groups.begin() : "GROUP"),
          operators_of(nodes)};
}

std::string send_card(const Facts& facts) {
  return "; send the card that `quorate join " + own_name(facts) + " -o " + own_name(facts) +
         ".card` writes";
}

void check_node(const NodeStatus& node, Checks& out) {
  const std::string& name = node.name;
  const std::string owner = operators_of({name});
  if (node.is_rewritten) {
    out.push_back({Level::problem, Code::ledger_rewritten,
                   "the ledger of " + name + " was cut or rewritten: " + node.ledger_problem,
                   "quorate audit pull", "an auditor"});
  } else if (!node.ledger_problem.empty()) {
    out.push_back({Level::problem, CheckCode::ledger_invalid,
                   "the ledger of " + name + ": " + node.ledger_problem, "quorate audit pull",
                   "an auditor"});
  }
  if (!node.blames.empty()) {
    out.push_back({Level::problem, CheckCode::node_lied,
                   name + " has signed a wrong partial signature", "quorate blame list", you});
  }
  if (node.is_without_root) {
    if (node.is_reachable) return;
    out.push_back({Level::note, CheckCode::node_without_root,
                   name + " belongs to no root, and is not needed", "quorate roster remove " + name,
                   you});
    return;
  }
  if (!node.is_reachable && !node.rejects_client) {
    out.push_back({Level::problem, CheckCode::node_unreachable,
                   name + " does not answer: " + node.problem,
                   "systemctl status quorate-node@" + name, owner});
  }
  if (!node.is_reachable) return;
  if (node.custody_state != wire::custody_ready) {
    out.push_back({Level::problem, CheckCode::custody,
                   name + " has no keys available: " + node.custody_state, read_log(name), owner});
  }
  if (!node.policy_error.empty()) {
    out.push_back({Level::problem, CheckCode::policy_not_loaded,
                   name + " could not load its newer files: " + node.policy_error,
                   "quorate-node check " + folder_of({name}), owner});
  }
  for (const wire::HealthFault& fault : node.faults) {
    const wire::HealthCode& code = fault.code;
    if (is_of_dates(fault) || code == wire::FaultCode::clock_off)
      continue;  // they have checks of their own
    Check check{Level::problem, code, name + ": " + fault.message, read_log(name), owner};
    if (code == wire::FaultCode::older_release) {
      check.next = "sudo apt install --only-upgrade quorate-node";
    } else if (code == wire::FaultCode::disk_unwritable) {
      check.next = "df -h " + folder_of({name});
    } else if (code == Code::ledger_unavailable) {
      check.next = "quorate-node ledger verify " + folder_of({name});
    } else if (code == wire::FaultCode::restart_needed) {
      check.next = "sudo systemctl restart quorate-node@" + name;
    } else if (code == wire::FaultCode::database_unavailable ||
               code == wire::FaultCode::settings_differ) {
      check.next = "quorate-node check " + folder_of({name});
    } else if (code == wire::FaultCode::database_rolled_back ||
               code == wire::FaultCode::proofs_missing || code == wire::FaultCode::replica_down) {
      check.next = "quorate-node database status " + folder_of({name});
    } else if (code == wire::FaultCode::no_profile || code == wire::FaultCode::no_crl_profile) {
      check.next = "quorate-node policy check " + folder_of({name});
    }
    out.push_back(std::move(check));
  }
}

std::string rights_of(const wire::Caller& caller) {
  if (caller.is_guest()) return "a guest, who may only log in";
  std::string out = caller.person.empty() ? "the client " + caller.client : caller.person;
  if (!caller.person.empty()) out += ", in the groups " + joined_or(caller.groups, "(none)");
  return printable(out + ", with the roles " + joined_or(caller.roles, "(none)"));
}

Check advice_on(const Difference& difference, const Facts& facts) {
  const std::string folder = folder_of({difference.node});
  Check check{Level::problem,
              difference.of == Difference::Of::group ? CheckCode::group_differs
                                                     : CheckCode::profile_differs,
              formatted(difference), "quorate-node people " + folder,
              operators_of({difference.node})};
  if (difference.of == Difference::Of::profile || difference.how != Difference::How::differs) {
    check.what += "; compare with a copy of the policy of " + difference.from.front();
    check.next = "quorate-node policy diff " + folder + " POLICY-OF-" + difference.from.front();
    return check;
  }
  for (const std::string& person : facts.revoked) {
    const bool is_only_here = std::ranges::count(difference.adds, person) > 0;
    if (!is_only_here && std::ranges::count(difference.lacks, person) == 0) continue;
    const NodeList nodes = is_only_here ? NodeList{difference.node} : difference.from;
    check.what += "; " + person + " is revoked";
    check.next = "quorate-node dismiss " + folder_of(nodes) + " " + shell_argument(person);
    check.who = operators_of(nodes);
    return check;
  }
  const auto admit = [&](const NodeList& nodes, const std::string& person) {
    if (!wire::is_person_name(person) || !encoding::is_name(difference.name)) return;
    check.next = "quorate-node admit " + folder_of(nodes) + " " + person + ".card --group " +
                 difference.name;
    check.who = operators_of(nodes) + ", if " + person + " belongs in that group";
    check.what += "; if " + person + " has left, use `quorate-node dismiss` instead";
  };
  if (!difference.lacks.empty()) {
    admit({difference.node}, difference.lacks.front());
  } else if (!difference.adds.empty()) {
    admit(difference.from, difference.adds.front());
  }
  return check;
}

using RootList = std::vector<std::string>;

// A root's certificate is announced a year before its end. From this close it is a problem.
constexpr std::uint64_t certificate_urgent_s = std::uint64_t{90} * 24 * 60 * 60;

// The first `quorate root …` that a message of ours advises. Never pass a node's own words: people
// paste what is advised into a shell.
std::string command_in(const std::string& message, const std::string& otherwise) {
  const std::size_t begin = message.find("`quorate root ");
  const std::size_t end = begin == std::string::npos ? begin : message.find('`', begin + 1);
  if (end == std::string::npos) return otherwise;
  const std::string command = message.substr(begin + 1, end - begin - 1);
  return is_made_of(command, Letters::any_case, " -_.,+=") ? command : otherwise;
}

std::string roots_named(const RootList& roots) {
  return (roots.size() == 1 ? "the root " : "the roots ") + joined(roots);
}

void check_members(const StatusReport& report, Checks& out) {
  std::set<std::string> unknown;
  std::map<std::pair<std::string, std::string>, RootList> unusable;  // by node and why
  for (const RootStatus& root : report.roots) {
    if (!root.lifecycle.is_in_use()) continue;
    for (const MemberStatus& member : root.members) {
      const bool has_notice =
          std::ranges::any_of(root.lifecycle.notices, [&](const Notice& notice) {
            return notice.node == member.name && notice.code.text() == member.problem;
          });
      const auto node = std::ranges::find(report.nodes, member.name, &status::NodeStatus::name);
      const bool is_fault =
          node != report.nodes.end() &&
          std::ranges::count(node->faults, wire::HealthCode::from_text(member.problem),
                             &wire::HealthFault::code) > 0;
      if (!member.was_queried) {
        unknown.insert(member.name);
      } else if (!member.is_usable && !member.is_node_at_fault && !has_notice && !is_fault) {
        unusable[{member.name, member.problem}].push_back(root.record.root);
      }
    }
  }
  if (!unknown.empty()) {
    out.push_back({Level::problem, CheckCode::roster_lacks_member,
                   "the roster lacks members of roots: " + joined(unknown) +
                       "; their operators print their cards with `quorate-node card DIR`",
                   "quorate roster add NODE.card", you});
  }
  for (const auto& [cause, roots] : unusable) {
    out.push_back({Level::problem, CheckCode::member_unusable,
                   cause.first + " can't sign with " + roots_named(roots) + ": " + cause.second,
                   "journalctl -e -u quorate-node@" + cause.first, operators_of({cause.first})});
  }
}

// A revocation explains why nodes no longer know somebody, and admitting them again would not help.
void put_revocation_first(Checks& checks) {
  const auto is_revocation = [](const Check& check) {
    return check.code == NoticeCode::trial_own_key;
  };
  if (std::ranges::any_of(checks, is_revocation)) {
    std::erase_if(checks, [](const Check& check) {
      return check.code == CheckCode::client_unknown || check.code == CheckCode::client_is_guest;
    });
  }
  std::stable_partition(checks.begin(), checks.end(), is_revocation);
}

// What makes the quorum weaker than its threshold suggests.
void check_independence(const StatusReport& report, Checks& out) {
  std::map<std::string, NodeList> by_operator;
  NodeList in_software;
  for (const NodeStatus& node : report.nodes) {
    if (node.is_without_root) continue;
    if (!node.operator_name.empty()) by_operator[node.operator_name].push_back(node.name);
    if (node.has_softhsm || node.custody.starts_with("file")) in_software.push_back(node.name);
  }
  for (const auto& [name, nodes] : by_operator) {
    if (nodes.size() < 2) continue;
    out.push_back({Level::note, CheckCode::same_operator,
                   enumerated(nodes, " and ") + " have the same operator, " + printable(name) +
                       ", who can use all of their shares"});
  }
  if (!in_software.empty()) {
    out.push_back({Level::note, CheckCode::software_custody,
                   "the keys of " + enumerated(in_software, " and ") +
                       " are in SoftHSM or a file: a copy of a node's disk has its shares"});
  }
}

Check advice_on_trial(const std::string& root, const Notice& notice) {
  Check check{notice.weight == status::Weight::note ? Level::note : Level::problem, notice.code,
              "root " + root + ": " + notice.message, "quorate-node policy check DIR",
              "each operator"};
  if (notice.code == NoticeCode::trial_administrators) {
    check.next = "quorate-node admit DIR NAME --role administrator --role operator";
  } else if (notice.code == NoticeCode::trial_skipped ||
             notice.code == NoticeCode::trial_operators) {
    check.next = check.who = "";
  } else if (notice.code == NoticeCode::trial_following) {
    check.next = "quorate-node follow DIR OWN.card OTHER.card ...";
    check.who = "their operators";
  } else if (notice.code == NoticeCode::trial_governing) {
    check.next = "quorate root reshare " + root + " --threshold T --members A,B,...";
    check.who = "an operator";
  } else if (notice.code == NoticeCode::trial_holders) {
    check.next = "quorate revoke --renew";
    check.who = administrator;
  } else if (notice.code == NoticeCode::trial_own_key) {
    check = {Level::problem, notice.code, "you or your key are revoked: " + notice.message,
             "quorate revoke --list", you};
  } else if (notice.code == NoticeCode::trial_renewal) {
    check.next = "quorate revoke --renew && quorate krl make";
    check.who = you;
  }
  return check;
}

// Where nodes share their people and policy, an edit of one node's files would only hide those.
void advise_operators(Checks& checks) {
  constexpr std::array of_a_lagging_node = {CheckCode::client_unknown,  CheckCode::client_is_guest,
                                            CheckCode::group_differs,   CheckCode::policies_differ,
                                            CheckCode::profile_differs, CheckCode::roles_differ};
  for (Check& check : checks) {
    if (check.next.empty()) continue;
    if (check.who == administrator) check.who = "an operator";
    if (std::ranges::count(of_a_lagging_node, check.code) > 0) {
      check.what = check.what.substr(0, check.what.find("; if ")) +
                   ". The command below brings each node the changes that it lacks; any difference "
                   "after that is in a node's own files";
      check.next = "quorate people";
      check.who = "an operator";
    } else if (check.code == CheckCode::ceremony_waits) {
      check.next = "quorate approve --all";
    } else if (check.code == Code::key_unknown) {
      check = {check.level, check.code, check.what, "quorate admit CARD --add", "an operator"};
    } else if (check.code == NoticeCode::trial_signing && check.level == Level::note) {
      check = {check.level, check.code, check.what, "quorate admit CARD --group GROUP",
               "an operator (for servers: `quorate invite`)"};
    } else if (check.code == NoticeCode::trial_signing ||
               check.code == NoticeCode::trial_revoking) {
      check = {check.level, check.code, check.what, "quorate policy show", "an operator"};
    }
  }
}

void check_notices(const RootStatus& root, std::uint64_t now_s, Checks& out) {
  const std::string& name = root.record.root;
  for (const Notice& notice : root.lifecycle.notices) {
    if (is_trial(notice)) {
      out.push_back(advice_on_trial(name, notice));
      continue;
    }
    if (notice.weight == status::Weight::note) continue;
    const bool is_decided = notice.code == NoticeCode::drill || notice.code == NoticeCode::retiring;
    const bool is_far_off = notice.code == NoticeCode::few_reshares_left ||
                            (notice.code == NoticeCode::certificate_ends &&
                             root.lifecycle.certificate_until_s > now_s + certificate_urgent_s);
    Check check{is_decided || is_far_off ? Level::note : Level::problem, notice.code,
                "root " + name + ": " + notice.message,
                command_in(notice.message, "quorate status"), administrator};
    if (notice.code == NoticeCode::shares_old) check.next = "quorate root refresh " + name;
    if (is_decided) check.next = check.who = "";
    out.push_back(std::move(check));
  }
}

void check_waiting(const StatusReport& report, Checks& out) {
  for (const status::NodeStatus& node : report.nodes) {
    if (node.unaccepted.empty()) continue;
    std::vector<std::string> ceremonies;
    std::uint64_t until_s = UINT64_MAX;
    for (const Unaccepted& unaccepted : node.unaccepted) {
      ceremonies.push_back(unaccepted.what + " of " + unaccepted.root);
      until_s = std::min(until_s, unaccepted.until_s);
    }
    out.push_back({Level::problem, CheckCode::ceremony_waits,
                   "waiting at " + node.name + " until " + ceremony::format_minute(until_s) + ": " +
                       joined(ceremonies),
                   "quorate-node accept " + folder_of({node.name}) + " --all --key KEY",
                   operators_of({node.name})});
  }
}

void check_spare_nodes(const StatusReport& report, Checks& out) {
  RootList down;
  RootList worn;
  RootList by_design;
  RootList sound;
  for (const RootStatus& root : report.roots) {
    if (!root.lifecycle.is_in_use()) continue;
    const bool has_all = root.usable() == root.members.size();
    if (root.survives() == 0) {
      (has_all ? by_design : worn).push_back(root.record.root);
    } else {
      (root.survives() < 0 ? down : sound).push_back(root.record.root);
    }
  }
  const std::string afterwards = "you, once the problems above are fixed";
  if (!down.empty()) {
    out.push_back({Level::problem, CheckCode::root_cannot_sign,
                   "too few nodes are left to sign with " + roots_named(down), "quorate status",
                   afterwards});
  }
  if (!worn.empty()) {
    out.push_back({Level::problem, CheckCode::no_spare_node,
                   "no spare node is left for " + roots_named(worn), "quorate status", afterwards});
  }
  if (!by_design.empty()) {
    out.push_back({Level::note, CheckCode::needs_all_members,
                   "every member is needed to sign with " + roots_named(by_design) +
                       ": there is no spare node",
                   "quorate root reshare --help", administrator});
  }
  if (!sound.empty())
    out.push_back(
        {Level::ok, PassedCheck::roots, "there is a spare node for " + roots_named(sound)});
}

void check_default_roots(const Facts& facts, Checks& out) {
  const StatusReport& report = *facts.quorum;
  const bool is_all_seen = std::ranges::all_of(report.nodes, [](const status::NodeStatus& node) {
    return node.shows_roots() || node.is_without_root;
  });
  if (report.roots.empty() && is_all_seen) {
    out.push_back({Level::problem, CheckCode::no_roots, "the quorum has no root yet",
                   "quorate setup roots --domain DOMAIN", administrator});
    return;
  }
  for (const Facts::DefaultRoot& chosen : facts.default_roots) {
    const auto root = std::ranges::find_if(report.roots, [&](const RootStatus& candidate) {
      return candidate.record.root == chosen.root;
    });
    const bool is_known = root != report.roots.end();
    if (is_known ? root->lifecycle.is_in_use() : !is_all_seen) continue;
    out.push_back({Level::problem, CheckCode::default_root,
                   "the default " + chosen.key + " is " + chosen.root +
                       (is_known ? ", which is " + formatted(root->lifecycle.state)
                                 : ", and there is no such root"),
                   "quorate defaults " + chosen.key + "=", you});
  }
}

Check advice_on_date(const wire::HealthFault& fault) {
  Check check{Level::problem, fault.code, fault.message, "quorate revoke --renew", administrator};
  if (fault.code == wire::FaultCode::list_overdue || fault.code == wire::FaultCode::list_ends) {
    check.next =
        "sudo systemctl start quorate-renew.service && sudo systemctl enable --now "
        "quorate-renew.timer";
    check.who = "an administrator, on the timer's machine";
  } else if (fault.code == wire::FaultCode::list_large) {
    check.next += " --batch";
  } else if (fault.is_about_bundle()) {
    check.next = "quorate trust renew";
  }
  return check;
}

}  // namespace

// The files on this computer.

void check_home(const Facts& facts, Checks& out) {
  const FileFacts& home = facts.home;
  if (!home.is_there) {
    out.push_back({Level::problem, CheckCode::no_home,
                   (home.problem.empty() ? "there is no home at " + home.path : home.problem) +
                       "; ask an administrator for roster.toml",
                   "quorate join NAME --roster roster.toml", you});
    return;
  }
  const std::size_t before = out.size();
  if ((home.mode & others_write) != 0) {
    out.push_back(
        {Level::problem, CheckCode::home_mode,
         "other users can change " + home.path + ", and so which nodes and roots you trust",
         "chmod 700 " + shell_argument(home.path), you});
  }
  if (!facts.defaults.problem.empty()) {
    out.push_back({Level::problem, CheckCode::defaults_invalid, facts.defaults.problem,
                   edit_command(facts.defaults), you});
  }
  if (!facts.roster.is_there) {
    out.push_back({Level::problem, CheckCode::no_roster,
                   "the home has no roster.toml, so no node can be asked; an administrator has one",
                   "quorate roster add --whole roster.toml", you});
  } else if (!facts.roster.problem.empty()) {
    out.push_back({Level::problem, CheckCode::roster_invalid, facts.roster.problem,
                   edit_command(facts.roster), you});
  }
  check_identity(facts, out);
  for (const std::string& line : facts.damaged_copies)
    out.push_back({Level::problem, CheckCode::copy_damaged, line, "quorate audit pull",
                   "you, after moving it away"});
  if (!facts.failure.empty())
    out.push_back({Level::problem, CheckCode::home_unusable, facts.failure, "quorate status", you});
  if (out.size() == before)
    out.push_back({Level::ok, PassedCheck::home, "the home is " + home.path});
  if (facts.defaults.problem.empty()) check_key(facts, out);
}

void check_units(const Facts& facts, Checks& out) {
  for (const std::string& unit : facts.stopped_units) {
    out.push_back({Level::problem, CheckCode::unit_stopped,
                   unit + " is enabled on this machine, but does not run",
                   "sudo systemctl start " + shell_argument(unit), you});
  }
  for (const std::string& unit : facts.failed_units) {
    out.push_back({Level::problem, CheckCode::unit_failed, unit + " has failed on this machine",
                   "sudo journalctl -e -u " + shell_argument(unit), you});
  }
}

void check_own_certificate(const Facts& facts, Checks& out) {
  if (!facts.certificate) return;
  const OwnCertificate& own = *facts.certificate;
  const bool has_ended = own.ends_s <= facts.now_s;
  const std::string message = "the SSH certificate " + own.path +
                              (has_ended ? " expired on " : " expires on ") +
                              ceremony::format_minute(own.ends_s);
  const std::uint64_t lifetime_s = own.ends_s - std::min(own.ends_s, own.begins_s);
  if (own.is_of_host && (has_ended || own.ends_s - facts.now_s <= lifetime_s / 4)) {
    out.push_back({Level::problem, CheckCode::host_certificate_ends, message,
                   "quorate ssh-cert --host " + shell_argument(own.key), you});
  } else if (has_ended) {
    // A guest has nothing else.
    out.push_back({is_guest(facts) ? Level::problem : Level::note, CheckCode::certificate_ended,
                   message, is_guest(facts) ? "quorate login" : "quorate ssh-cert", you});
  } else if (!own.is_offered) {
    out.push_back(
        {Level::note, CheckCode::certificate_not_offered,
         message +
             ", but ssh's configuration names other keys; add it as an IdentityFile, or name it",
         "ssh -i " + shell_argument(own.key.substr(0, own.key.rfind(".pub"))) + " SERVER", you});
  } else {
    out.push_back({Level::ok, PassedCheck::certificate,
                   message + (is_guest(facts) ? "; a guest can't check whether it is revoked"
                                              : "; this does not check whether it is revoked")});
  }
}

// The nodes, what they take this client for, and their policies.

void check_clocks(const Facts& facts, Checks& out) {
  const std::size_t before = out.size();
  if (!facts.quorum->own_clock.empty())
    out.push_back(
        {Level::problem, CheckCode::own_clock_off, facts.quorum->own_clock, set_clock, you});
  bool is_compared = false;
  for (const NodeStatus& node : facts.quorum->nodes) {
    if (node.is_without_root) continue;
    is_compared = is_compared || node.health.time_s != 0;
    const auto off =
        std::ranges::find(node.faults, wire::FaultCode::clock_off, &wire::HealthFault::code);
    if (off == node.faults.end()) continue;
    out.push_back({Level::problem, off->code, node.name + ": " + off->message, set_clock,
                   operators_of({node.name})});
  }
  if (is_compared && out.size() == before)
    out.push_back({Level::ok, PassedCheck::clocks, "the clocks agree"});
}

void check_nodes(const Facts& facts, Checks& out) {
  const StatusReport& report = *facts.quorum;
  if (const NodeList nodes = report.turning_away(); !nodes.empty()) {
    out.push_back(not_admitted(facts, nodes, CheckCode::client_unknown,
                               enumerated(nodes, " and ") +
                                   (nodes.size() == 1 ? " doesn't" : " don't") +
                                   " know this computer yet" + send_card(facts)));
  }
  if (!report.old_roster.empty()) {
    // One node's word is no problem by itself, but it explains why others are gone.
    const bool all_answer = std::ranges::all_of(report.nodes, &NodeStatus::is_reachable);
    out.push_back({all_answer ? Level::note : Level::problem, CheckCode::roster_lacks_member,
                   report.old_roster + "; save a new one as " + facts.roster.path,
                   "quorate roster show", administrator});
  }
  check_independence(report, out);
  NodeList answering;
  for (const NodeStatus& node : report.nodes) {
    check_node(node, out);
    if (node.is_reachable) answering.push_back(node.name);
  }
  if (!answering.empty())
    out.push_back({Level::ok, PassedCheck::nodes, "these nodes answer: " + joined(answering)});
}

void check_rights(const Facts& facts, Checks& out) {
  std::map<std::string, NodeList> by_rights;
  std::set<std::set<std::string>> roles;
  NodeList without_key;
  NodeList taking_for_guest;
  for (const NodeStatus& node : facts.quorum->nodes) {
    if (!node.caller || node.is_without_root) continue;
    const wire::Caller& caller = *node.caller;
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
    out.push_back(
        not_admitted(facts, taking_for_guest, CheckCode::client_is_guest,
                     "this computer is only a guest at " + joined(taking_for_guest) +
                         ", and may only log in there: those nodes don't know this computer yet" +
                         send_card(facts)));
  }
  if (!without_key.empty()) {
    out.push_back(
        {Level::problem, Code::key_unknown,
         "the key " + facts.key.path + " is not yours at " + joined(without_key) + send_card(facts),
         "quorate-node admit " + folder_of(without_key) + " " + own_name(facts) + ".card --add",
         operators_of(without_key)});
  }
  std::vector<std::string> parts;
  parts.reserve(by_rights.size());
  for (const auto& [rights, nodes] : by_rights)
    parts.push_back("at " + joined(nodes) + " you are " + rights);
  if (roles.size() > 1) {
    out.push_back({Level::problem, CheckCode::roles_differ,
                   "your roles differ: " + joined(parts, "; "),
                   "quorate-node admit DIR " + own_name(facts) + ".card --role ROLE",
                   "the operator of each node where a role is missing"});
  } else if (!parts.empty()) {
    out.push_back({Level::ok, PassedCheck::rights, joined(parts, "; ")});
  }
}

void check_policies(const Facts& facts, Checks& out) {
  const StatusReport& report = *facts.quorum;
  for (const Difference& difference : report.differences)
    out.push_back(advice_on(difference, facts));
  if (report.has_unnamed_differences()) {
    std::vector<std::string> node_groups;
    for (const auto& [hash, nodes] : report.policies()) node_groups.push_back(joined(nodes));
    out.push_back({report.may_differ_by_roots() ? Level::note : Level::problem,
                   CheckCode::policies_differ,
                   "the profiles of " + joined(node_groups, " differ from those of "),
                   "quorate-node policy diff POLICY-A POLICY-B", "the operators"});
  }
  if (report.do_policies_agree() &&
      std::ranges::count_if(report.nodes, &NodeStatus::shows_policy) > 1)
    out.push_back(
        {Level::ok, PassedCheck::policies, "the policies of the nodes that answer agree"});
}

// The roots, their ceremonies, and what the timers keep fresh.

void check_roots(const Facts& facts, Checks& out) {
  const StatusReport& report = *facts.quorum;
  check_members(report, out);
  check_waiting(report, out);
  for (const RootStatus& root : report.roots) check_notices(root, facts.now_s, out);
  // Whom the nodes turn away knows nothing about their health.
  if (report.turning_away().empty()) check_spare_nodes(report, out);
  check_default_roots(facts, out);
  for (const std::string& line : facts.expiring_keys) {
    out.push_back({Level::problem, CheckCode::key_expires, line,
                   command_in(line, "quorate root certify --help"), administrator});
  }
}

// Each node's own word is judged, so that one node can't hide that the others' list is overdue.
void check_lists(const Facts& facts, Checks& out) {
  const StatusReport& report = *facts.quorum;
  const wire::Health newest = report.newest_documents();
  const std::vector<wire::HealthFault> of_newest = faults_of(newest, facts.now_s);
  std::set<std::string> reported;
  for (const status::NodeStatus& node : report.nodes) {
    for (const wire::HealthFault& fault : node.faults) {
      if (!is_of_dates(fault) || !reported.insert(fault.message).second) continue;
      Check check = advice_on_date(fault);
      if (std::ranges::count(of_newest, fault.code, &wire::HealthFault::code) == 0) {
        check.what = node.name + ": " + check.what;
        check.next = fault.is_about_list() ? "quorate revoke --renew" : "quorate trust update";
        check.who = administrator;
      }
      out.push_back(std::move(check));
    }
  }
  if (!reported.empty()) return;
  for (const wire::ListHealth& list : newest.lists) {
    out.push_back({Level::ok, PassedCheck::list,
                   "the revocation list of " + list.root +
                       ", and the CRLs made from it, last until " +
                       ceremony::format_minute(list.next_update)});
  }
  if (newest.bundle_version != 0) {
    out.push_back(
        {Level::ok, PassedCheck::bundle,
         "the trust bundle lasts until " + ceremony::format_minute(newest.bundle_expires)});
  }
  const bool can_revoke = std::ranges::any_of(report.roots, [](const RootStatus& root) {
    return root.lifecycle.is_in_use() &&
           fits_purpose(statement::Kind::revocation, root.record.purpose);
  });
  if (can_revoke && newest.lists.empty()) {
    out.push_back(
        {Level::note, CheckCode::no_list, "no revocation list was signed yet, so no timer runs",
         "sudo quorate setup timer --from " + shell_argument(facts.home.path), administrator});
  }
}

std::string_view name(Level level) {
  switch (level) {
    case Level::problem: return "problem";
    case Level::note: return "note";
    case Level::ok: break;
  }
  return "ok";
}

bool is_of_dates(const wire::HealthFault& fault) {
  return fault.is_about_list() || fault.code == wire::FaultCode::bundle_ends ||
         fault.code == wire::FaultCode::bundle_expired;
}

std::string operators_of(const std::vector<std::string>& nodes) {
  return (nodes.size() == 1 ? "the operator of " : "the operators of ") +
         enumerated(nodes, " and ");
}

std::string folder_of(const std::vector<std::string>& nodes) {
  return nodes.size() == 1 ? "/var/lib/quorate/" + nodes.front() : "DIR";
}

std::string own_name(const Facts& facts) {
  return facts.name.empty() ? "NAME" : shell_argument(facts.name);
}

std::vector<Check> diagnose(const Facts& facts) {
  Checks checks;
  check_home(facts, checks);
  check_units(facts, checks);
  if (facts.quorum) {
    check_clocks(facts, checks);
    check_nodes(facts, checks);
  }
  if (facts.quorum && std::ranges::any_of(facts.quorum->nodes, &status::NodeStatus::is_reachable)) {
    check_rights(facts, checks);
    check_policies(facts, checks);
    // To a home that was once admitted, what nodes hide from a guest would seem to be lost.
    if (facts.name.empty() || !facts.quorum->is_view_of_guest()) {
      check_roots(facts, checks);
      check_lists(facts, checks);
    }
  }
  check_own_certificate(facts, checks);
  for (const std::string& warning : facts.weak_profiles)
    checks.push_back(
        {Level::note, CheckCode::few_can_revoke, warning, "quorate policy edit", "an operator"});
  if (!facts.undecided.empty())
    checks.push_back({Level::note, CheckCode::proposal_waits,
                      "these proposals are not in force: " + joined(facts.undecided),
                      "quorate approve --all", "an operator other than the proposer"});
  if (facts.quorum && facts.quorum->shares_policy) advise_operators(checks);
  put_revocation_first(checks);
  std::ranges::stable_sort(checks, {}, &Check::level);
  return checks;
}

bool has_problem(const std::vector<Check>& checks) {
  return std::ranges::count(checks, Level::problem, &Check::level) > 0;
}

}  // namespace quorate::status
