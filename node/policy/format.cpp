#include "node/policy/format.h"

#include <algorithm>

#include <nlohmann/json.hpp>

#include "crypto/base/hex.h"
#include "node/policy/rules.h"
#include "node/policy/selection.h"
#include "proto/statement/release.h"

namespace quorate::policy {

using statement::Kind;

namespace {

constexpr std::size_t column = 14;

std::string entry(const std::string& what, const std::string& text) {
  return "  " + what + std::string(column - std::min(column - 1, what.size()), ' ') + text + "\n";
}

std::string whom(const ClaimRule& rule, const Contents& contents) {
  if (rule.tests.front().match == ClaimTest::Match::exactly) {
    const ClaimTest& only = rule.tests.front();
    return "anyone whom " + rule.issuer + " puts in " + only.value +
           (only.claim == "groups" ? "" : " (" + only.claim + ")");
  }
  std::string out =
      (contents.names_people(rule.issuer) ? "anyone with a token of " : "any job of ") +
      rule.issuer + " whose";
  for (const ClaimTest& test : rule.tests) {
    out += (&test == &rule.tests.front() ? " " : " and ") + test.claim + " is " + test.value;
  }
  return out;
}

// Everybody in the groups: persons by name, and whomever a provider puts there.
std::vector<std::string> people_of(const std::vector<std::string>& groups,
                                   const Contents& contents) {
  std::vector<std::string> out;
  std::set<std::string> seen;
  const auto add = [&](const std::string& one) {
    if (seen.insert(one).second) out.push_back(one);
  };
  for (const std::string& name : groups) {
    for (const std::string& member : contents.group(name)->members) add(member);
  }
  for (const std::string& name : groups) {
    for (const ClaimRule& rule : contents.group(name)->claims) add(whom(rule, contents));
  }
  return out;
}

std::string requester_evidence(Evidence evidence) {
  switch (evidence) {
    case Evidence::key: return "";
    case Evidence::key_touch:
    case Evidence::key_verified: return ", each" + with_evidence(evidence);
    case Evidence::oidc: return ", each with an ID token";
    case Evidence::key_and_oidc: return ", each with a key and an ID token";
  }
  return {};
}

std::string takes(const Profile& profile, const Contents& contents) {
  std::string out =
      either(people_of(profile.groups, contents)) + requester_evidence(profile.evidence);
  for (const ApprovalRule& rule : profile.approvals) {
    std::vector<std::string> people;
    for (const Person& person : contents.persons) {
      if (std::any_of(rule.groups.begin(), rule.groups.end(), [&](const std::string& name) {
            return contents.group(name)->has_member(person.name);
          })) {
        people.push_back(person.name);
      }
    }
    out += "; plus " + std::to_string(rule.count) +
           (rule.count == 1 ? " approval by " : " approvals by ") + either(people) +
           with_evidence(rule.evidence) + ", at most " + format_duration(rule.within_s) + " old";
  }
  return out;
}

std::string format_ssh_rules(const SshRules& rules, Kind kind) {
  std::string out = entry("principals", listed(texts_of(rules.principals))) +
                    entry("validity", "at most " + format_duration(rules.max_validity_s)) +
                    entry("subject keys", listed(texts_of(rules.subject_keys))) +
                    entry("key id", rules.key_id ? rules.key_id->text() : "anything printable");
  if (rules.allows_chosen_serials) out += entry("serial", "the requester may choose it");
  if (kind == Kind::ssh_host) return out;
  std::vector<std::string> within;
  for (const NamedNetwork& network : rules.source_within) within.push_back(network.text);
  std::string source = rules.source_address_required ? "must be named" : "may be named";
  if (!within.empty()) source += ", within " + listed(within);
  std::string command = "must be `" + rules.force_command.command + "`";
  if (rules.force_command.rule == ForceCommand::Rule::forbidden) command = "forbidden";
  if (rules.force_command.rule == ForceCommand::Rule::allowed) command = "may be named";
  out += entry("extensions", listed(texts_of(rules.extensions))) + entry("source", source) +
         entry("command", command);
  if (rules.critical_options.empty()) return out;
  return out + entry("critical", listed(texts_of(rules.critical_options)));
}

std::string format_x509_rules(const X509Rules& rules, Kind kind) {
  std::string out = entry("usages", std::string(x509::text(rules.usages)));
  std::string hosts = rules.allows_wildcards ? "; also as wildcards" : "; no wildcards";
  if (kind == Kind::issuing_ca) hosts = " and all below, for which the CA issues alone";
  if (!rules.dns.empty()) out += entry("hosts", listed(texts_of(rules.dns)) + hosts);
  if (!rules.ip.empty()) out += entry("addresses", x509::text(rules.ip));
  if (!rules.email.empty()) out += entry("mailboxes", listed(texts_of(rules.email)));
  return out +
         entry("common name", rules.common_name ? rules.common_name->text()
                                                : "none, or of a server alone one of its hosts") +
         entry("organizations", listed(texts_of(rules.organizations))) +
         entry("validity", "at most " + format_duration(rules.max_validity_s)) +
         entry("subject keys", listed(texts_of(rules.subject_keys)));
}

// How many X.509 certificates one requester can have at a time. None: the profile sets no rate.
std::optional<std::uint64_t> most_at_once(const Profile& profile) {
  std::optional<std::uint64_t> most;
  for (const std::optional<Rate>& rate : {profile.per_requester, profile.per_profile}) {
    if (!rate) continue;
    const std::uint64_t count =
        rate->count * std::max(profile.x509->max_validity_s, rate->seconds) / rate->seconds;
    most = std::min(most.value_or(count), count);
  }
  return most;
}

std::string format_file_rules(const FileRules& rules) {
  return entry("namespaces", listed(rules.namespaces)) +
         entry("size", rules.max_size ? "at most " + std::to_string(*rules.max_size) +
                                            " bytes, as the requester says"
                                      : "any");
}

std::string format_access_rules(const AccessRules& rules) {
  return entry("audiences", listed(rules.audiences)) + entry("resources", listed(rules.resources)) +
         entry("actions", listed(rules.actions)) + entry("subject", rules.subject.text()) +
         entry("life", "at most " + format_duration(rules.max_life_s));
}

std::string format_release_rules(const ReleaseRules& rules, Kind kind) {
  std::string out;
  for (const auto& [key, names] : rules.lists) out += entry(key, listed(names));
  if (rules.max_age_s)
    out += entry("Date", "at most " + format_duration(*rules.max_age_s) + " old");
  if (rules.max_validity_s)
    out += entry("Valid-Until", "at most " + format_duration(*rules.max_validity_s) + " after it");
  if (rules.max_size)
    out += entry("size",
                 "at most " + std::to_string(*rules.max_size) + " bytes, as the requester says");
  if (!has_names(kind)) return out;
  if (!rules.final_after_s)
    return out + entry("final", "never: a name that is out can get other content");
  return out + entry("final", format_duration(*rules.final_after_s) +
                                  " after a name's first approval; for t of n nodes that holds "
                                  "while fewer than 2t - n are corrupt or new");
}

std::string format_limits(const Profile& profile) {
  const auto rate = [](const Rate& one) {
    return std::to_string(one.count) + " in " + format_duration(one.seconds);
  };
  std::string out;
  if (profile.per_requester) out += entry("each person", rate(*profile.per_requester));
  if (profile.per_profile) out += entry("in all", rate(*profile.per_profile));
  std::vector<std::string> hours;
  for (const WeeklyHours& window : profile.hours) hours.push_back(window.text());
  if (!hours.empty()) out += entry("hours", listed(hours));
  return out;
}

std::string format_profile(const Profile& profile, const Contents& contents) {
  std::string out = profile.name + ": " + std::string(word(profile.kind)) + " under the root " +
                    profile.root + "\n" + entry("takes", takes(profile, contents));
  if (profile.ssh) out += format_ssh_rules(*profile.ssh, profile.kind);
  if (profile.x509) {
    const std::optional<std::uint64_t> most = most_at_once(profile);
    out += format_x509_rules(*profile.x509, profile.kind) +
           entry("one person",
                 most ? "can hold " + std::to_string(*most) + " of them"
                      : "can hold more than can be revoked: there is no `per_requester`");
  }
  if (profile.file) out += format_file_rules(*profile.file);
  if (profile.access) out += format_access_rules(*profile.access);
  if (profile.release) out += format_release_rules(*profile.release, profile.kind);
  out += entry("requests", "live at most " + format_duration(profile.life_s));
  if (profile.needs_fresh_list)
    out += entry("revocation", "needs a list that is not past its time");
  return out + format_limits(profile) + entry("hash", to_hex(profile.hash));
}

}  // namespace

std::string either(const std::vector<std::string>& names) {
  if (names.empty()) return "nobody";
  std::string out;
  for (std::size_t i = 0; i < names.size(); ++i) {
    // The comma keeps "anyone whom …" from being read together with the name before it.
    const bool is_last = i + 1 == names.size();
    if (i > 0) out += !is_last ? ", " : names[i].find(' ') == std::string::npos ? " or " : ", or ";
    out += names[i];
  }
  return out;
}

std::string with_evidence(Evidence evidence) {
  switch (evidence) {
    case Evidence::key_touch: return " with a touched key";
    case Evidence::key_verified: return " with a touched key and its PIN";
    case Evidence::key:
    case Evidence::oidc:
    case Evidence::key_and_oidc: break;
  }
  return {};
}

std::string formatted(const Policy& policy) {
  const Contents& contents = policy.contents();
  std::string out;
  for (const Profile& profile : contents.profiles) {
    out += (out.empty() ? "" : "\n") + format_profile(profile, contents);
  }
  return out.empty() ? "No profile: this node signs nothing.\n" : out;
}

std::vector<std::string> warnings(const Policy& policy) {
  // A list has room for some 5,200, and SSH's certificates need it, too.
  constexpr std::uint64_t most_revocable = 2000;
  std::vector<std::string> out = must_be_named(policy.contents());
  for (const Profile& profile : policy.contents().profiles) {
    const std::uint64_t most = profile.x509 ? most_at_once(profile).value_or(0) : 0;
    if (most <= most_revocable) continue;
    out.push_back("profile " + profile.name + " lets one requester have " + std::to_string(most) +
                  " certificates at once, and more than 2,000 may not fit the revocation list: "
                  "lower per_requester or max_validity");
  }
  return out;
}

}  // namespace quorate::policy
