// The files on this computer.

#include <algorithm>

#include "client/status/checks.h"
#include "proto/ceremony/format.h"

namespace quorate::doctor {
namespace {

constexpr unsigned others_write = 0022;
constexpr unsigned others_use = 0077;

bool is_guest(const Facts& facts) {
  return facts.quorum &&
         std::ranges::any_of(facts.quorum->nodes, &status::NodeStatus::takes_for_guest);
}

std::string edit_command(const FileFacts& file) { return "$EDITOR " + shell_word(file.path); }

void check_identity(const Facts& facts, Checks& out) {
  const FileFacts& file = facts.identity;
  if (!file.is_there) {
    out.push_back({Level::problem, "no_identity",
                   "the home has no identity.key, by which the nodes know this computer",
                   "quorate join " + own_name(facts), you});
  } else if ((file.mode & others_use) != 0) {
    out.push_back({Level::problem, "identity_mode", "other users have access to " + file.path,
                   "chmod 600 " + shell_word(file.path), you});
  } else if (!file.problem.empty()) {
    out.push_back({Level::problem, "identity_unusable",
                   file.problem + "; with a new one, the operators must admit this computer again",
                   "mv " + shell_word(file.path) + " " + shell_word(file.path + ".old") +
                       " && quorate join " + own_name(facts),
                   you});
  }
}

void check_key(const Facts& facts, Checks& out) {
  const FileFacts& key = facts.key;
  const std::string choose = "quorate defaults key=~/.ssh/id_ed25519";
  if (key.path.empty()) {
    if (is_guest(facts)) return;
    out.push_back(
        {Level::note, "no_key", "the home names no key, so each request needs --key", choose, you});
  } else if (!key.is_there) {
    out.push_back({Level::problem, "key_missing",
                   "the home's key " + key.path +
                       " is not there; restore it, or name the one that you use (an administrator "
                       "also sets admin_key)",
                   "quorate defaults key=FILE", you});
  } else if ((key.mode & others_use) != 0 && !key.path.ends_with(".pub")) {
    out.push_back({Level::problem, "key_mode",
                   "other users have access to " + key.path + ", so ssh-keygen refuses to use it",
                   "chmod 600 " + shell_word(key.path), you});
  } else {
    out.push_back({Level::ok, "key", "the key is " + key.path});
  }
}

}  // namespace

void check_home(const Facts& facts, Checks& out) {
  const FileFacts& home = facts.home;
  if (!home.is_there) {
    out.push_back({Level::problem, "no_home",
                   (home.problem.empty() ? "there is no home at " + home.path : home.problem) +
                       "; ask an administrator for roster.toml",
                   "quorate join NAME --roster roster.toml", you});
    return;
  }
  const std::size_t before = out.size();
  if ((home.mode & others_write) != 0) {
    out.push_back(
        {Level::problem, "home_mode",
         "other users can change " + home.path + ", and so which nodes and roots you trust",
         "chmod 700 " + shell_word(home.path), you});
  }
  if (!facts.defaults.problem.empty()) {
    out.push_back({Level::problem, "defaults_invalid", facts.defaults.problem,
                   edit_command(facts.defaults), you});
  }
  if (!facts.roster.is_there) {
    out.push_back({Level::problem, "no_roster",
                   "the home has no roster.toml, so no node can be asked; an administrator has one",
                   "quorate roster add --whole roster.toml", you});
  } else if (!facts.roster.problem.empty()) {
    out.push_back(
        {Level::problem, "roster_invalid", facts.roster.problem, edit_command(facts.roster), you});
  }
  check_identity(facts, out);
  if (!facts.failure.empty())
    out.push_back({Level::problem, "home_unusable", facts.failure, "quorate status", you});
  if (out.size() == before) out.push_back({Level::ok, "home", "the home is " + home.path});
  if (facts.defaults.problem.empty()) check_key(facts, out);
}

void check_units(const Facts& facts, Checks& out) {
  for (const std::string& unit : facts.stopped_units) {
    out.push_back({Level::problem, "unit_stopped",
                   unit + " is enabled on this machine, but does not run",
                   "sudo systemctl start " + shell_word(unit), you});
  }
  for (const std::string& unit : facts.failed_units) {
    out.push_back({Level::problem, "unit_failed", unit + " has failed on this machine",
                   "sudo journalctl -e -u " + shell_word(unit), you});
  }
}

void check_own_certificate(const Facts& facts, Checks& out) {
  if (!facts.certificate) return;
  const OwnCertificate& own = *facts.certificate;
  const bool has_ended = own.ends_s <= facts.now_s;
  const std::string what = "the SSH certificate " + own.path +
                           (has_ended ? " ended on " : " ends on ") +
                           ceremony::format_minute(own.ends_s);
  const std::uint64_t life_s = own.ends_s - std::min(own.ends_s, own.begins_s);
  if (own.is_of_host && (has_ended || own.ends_s - facts.now_s <= life_s / 4)) {
    out.push_back({Level::problem, "host_certificate_ends", what,
                   "quorate ssh-cert --host " + shell_word(own.key), you});
  } else if (has_ended) {
    // A guest has nothing else.
    out.push_back({is_guest(facts) ? Level::problem : Level::note, "certificate_ended", what,
                   is_guest(facts) ? "quorate login" : "quorate ssh-cert", you});
  } else if (!own.is_offered) {
    out.push_back(
        {Level::note, "certificate_not_offered",
         what + ", but ssh's configuration names other keys; add it as an IdentityFile, or name it",
         "ssh -i " + shell_word(own.key.substr(0, own.key.rfind(".pub"))) + " SERVER", you});
  } else {
    out.push_back({Level::ok, "certificate",
                   what + (is_guest(facts) ? "; a guest can't check whether it is revoked" : "")});
  }
}

}  // namespace quorate::doctor
