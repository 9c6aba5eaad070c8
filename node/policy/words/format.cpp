#include "node/policy/words/format.h"

#include <algorithm>
#include <iterator>

#include "crypto/base/hex.h"
#include "node/policy/acme_rules.h"
#include "node/policy/rules.h"
#include "node/policy/selection.h"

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
  if (profile.rules) out += profile.rules->describe(profile);
  out += profile.acme ? describe_acme(*profile.acme)
                      : entry("requests", "live at most " + format_duration(profile.life_s));
  if (profile.needs_fresh_list)
    out += entry("revocation", "needs a list that is not past its time");
  return out + format_limits(profile) + entry("hash", to_hex(profile.hash));
}

}  // namespace

std::string entry(const std::string& what, const std::string& text) {
  constexpr std::size_t column = 14;
  return "  " + what + std::string(column - std::min(column - 1, what.size()), ' ') + text + "\n";
}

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
  std::vector<std::string> out = must_be_named(policy.contents());
  for (const Profile& profile : policy.contents().profiles) {
    if (profile.acme)
      std::ranges::move(acme_warnings(profile, policy.contents()), std::back_inserter(out));
    if (!profile.rules) continue;
    if (auto warning = profile.rules->warning(profile)) out.push_back(std::move(*warning));
  }
  return out;
}

}  // namespace quorate::policy
