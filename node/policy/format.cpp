#include "node/policy/format.h"

#include <set>

#include "crypto/base/hex.h"
#include "crypto/base/printable.h"
#include "node/policy/acme_rules.h"
#include "node/policy/rules.h"
#include "platform/text/calendar.h"

namespace quorate::policy {

namespace {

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
    out += (&test == &rule.tests.front() ? " " : " and ") + printable(test.claim) + " is " +
           test.value;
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

std::string subscribers(const Profile& profile, const Contents& contents) {
  std::vector<std::string> people;
  for (const Person& person : contents.persons) {
    if (!person.accounts.empty() && is_member(person.name, profile.groups, contents))
      people.push_back(person.name);
  }
  return (profile.groups.empty() ? "any ACME account" : "an ACME account of " + either(people)) +
         " that proves control of each name";
}

std::string takes(const Profile& profile, const Contents& contents) {
  if (profile.acme) return subscribers(profile, contents);
  std::string out =
      either(people_of(profile.groups, contents)) + requester_evidence(profile.evidence);
  for (const ApprovalRule& rule : profile.approvals) {
    std::vector<std::string> people;
    for (const Person& person : contents.persons) {
      if (is_member(person.name, rule.groups, contents)) people.push_back(person.name);
    }
    out += "; plus " + std::to_string(rule.count) +
           (rule.count == 1 ? " approval by " : " approvals by ") + either(people) +
           with_evidence(rule.evidence) + ", at most " + format_duration(rule.within_s) + " old";
  }
  return out;
}

std::string format_limits(const Profile& profile) {
  const auto rate = [](const Rate& one) {
    return std::to_string(one.count) + " in " + format_duration(one.seconds);
  };
  std::string out;
  if (profile.acme) out += entry("each name", rate(profile.acme->per_name));
  if (profile.per_requester) out += entry("each person", rate(*profile.per_requester));
  if (profile.per_profile) out += entry("in all", rate(*profile.per_profile));
  if (!profile.hours.empty()) out += entry("hours", listed(texts_of(profile.hours)));
  return out;
}

std::string format_profile(const Profile& profile, const Contents& contents) {
  std::string out = profile.name + ": " + std::string(word(profile.kind)) + " under the root " +
                    profile.root + "\n" + entry("takes", takes(profile, contents));
  if (!profile.later_roots.empty()) out += entry("also under", listed(profile.later_roots));
  if (profile.rules) out += profile.rules->describe(profile);
  out += profile.acme ? describe_acme(*profile.acme)
                      : entry("requests", "live at most " + format_duration(profile.life_s));
  if (profile.needs_fresh_list)
    out += entry("revocation", "needs a list that is not past its time");
  return out + format_limits(profile) + entry("hash", to_hex(profile.hash));
}

}  // namespace

std::string formatted(const Policy& policy) {
  const Contents& contents = policy.contents();
  std::string out;
  for (const Profile& profile : contents.profiles) {
    out += (out.empty() ? "" : "\n") + format_profile(profile, contents);
  }
  if (out.empty()) return "No profile: this node signs nothing.\n";
  for (const auto& [issuer, login] : contents.login_rules) {
    out += "\n`quorate login` with " + issuer + " asks under the profile " + login.profile +
           (login.admits_guests ? "; clients that nobody admitted may connect for it.\n"
                                : "; only admitted clients may connect.\n");
  }
  for (const details::Successor& one : contents.successors) {
    out += "\nThe root " + one.by + " replaces " + one.root +
           (one.renewals_from == 0
                ? "; no date is set for renewals to move over.\n"
                : "; renewals move over from " + calendar::utc(one.renewals_from) + ".\n");
  }
  return out;
}

}  // namespace quorate::policy
