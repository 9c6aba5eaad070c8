// The checks of `quorate doctor`: what is in order, what is wrong, and who should type what next.

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "client/status/report.h"

namespace quorate::status {

// What was found out about a home and its quorum. Texts that others wrote are printable.

struct FileFacts {
  std::string path = {};
  bool is_there = false;
  unsigned mode = 0;         // the permission bits
  std::string problem = {};  // why it can't be used; empty if it can, or is not there
};

// The SSH certificate that lies beside the home's key; else this machine's, if it has the home's
// name.
struct OwnCertificate {
  std::string path;
  std::string key;  // the .pub file that it certifies
  bool is_of_host;
  std::uint64_t begins_s;
  std::uint64_t ends_s;
  bool is_offered = true;  // by ssh, without -i
};

struct Facts {
  std::uint64_t now_s = 0;
  FileFacts home = {};
  FileFacts identity = {};
  FileFacts roster = {};
  FileFacts defaults = {};
  std::string name = {};         // of the person or server, by the defaults
  FileFacts key = {};            // that asks; without a path if the home names none
  std::string fingerprint = {};  // of that key; empty without its .pub file
  struct DefaultRoot {
    std::string key;  // in defaults.toml
    std::string root;
  };
  std::vector<DefaultRoot> default_roots = {};
  std::optional<OwnCertificate> certificate = {};

  // None if the home is in no state to ask the nodes; `failure` may say why.
  std::optional<StatusReport> quorum = {};
  std::string failure = {};
  std::vector<std::string> revoked = {};         // of the people whom only some nodes have
  std::vector<std::string> damaged_copies = {};  // a sentence for each copy of a ledger
  bool has_link = false;  // the home was made from one, so the nodes share their people
  std::vector<std::string> expiring_keys = {};  // a sentence for each OpenPGP key
  // Our units on this machine: those that are enabled and don't run, and timers' whose last run
  // failed.
  std::vector<std::string> stopped_units = {};
  std::vector<std::string> failed_units = {};
  // Only in an operator's home.
  std::vector<std::string> undecided = {};  // the ids of unsigned changes, lists and bundles
  std::vector<std::string> weak_profiles =
      {};  // a sentence for each under which too few can revoke
};

// A note is worth knowing, and is no fault: a login that has ended, a root that has no spare node
// by design.
enum class Level { problem, note, ok };
std::string_view name(Level level);

// The codes of problems and notes, which checks.toml explains.
QUORATE_NAMED_ENUM(CheckCode, no_home, home_mode, home_unusable, copy_damaged, defaults_invalid,
                   no_roster, roster_invalid, no_identity, identity_mode, identity_unusable, no_key,
                   key_missing, key_mode, default_root, unit_stopped, unit_failed, own_clock_off,
                   node_unreachable, node_without_root, node_lied, custody, policy_not_loaded,
                   ledger_invalid, client_unknown, client_is_guest, roles_differ, group_differs,
                   profile_differs, policies_differ, no_roots, roster_lacks_member, member_unusable,
                   ceremony_waits, few_can_revoke, proposal_waits, root_cannot_sign, no_spare_node,
                   needs_all_members, same_operator, software_custody, no_list, key_expires,
                   host_certificate_ends, certificate_ended, certificate_not_offered);
// The codes of checks with `Level::ok`.
QUORATE_NAMED_ENUM(PassedCheck, key, home, certificate, clocks, nodes, rights, policies, roots,
                   list, bundle);

struct Check {
  Level level;
  // A check that reports a notice or a node's fault has that one's code.
  OpenEnum<CheckCode, PassedCheck, NoticeCode, wire::RootState, wire::FaultCode, Code> code;
  std::string what;
  std::string next = {};  // a command; every problem has one
  std::string who = {};   // who types it: `you`, `the operator of bravo`, `an administrator`
};

// Problems first, then notes, then what is in order. Among problems a cause stands before what
// follows from it: the home, clocks, nodes, this client's rights, policies, roots, dates. What
// can't be judged because of an earlier problem is left out.
std::vector<Check> diagnose(const Facts& facts);

bool has_problem(const std::vector<Check>& checks);

}  // namespace quorate::status
