#include "node/policy/selection.h"

#include <algorithm>
#include <utility>

#include "node/policy/rules.h"
#include "proto/encoding/protocol.h"

namespace quorate::policy {

namespace {

using Profiles = std::vector<const Profile*>;

Selection none_of(Code code, std::string reason, Location location = {}) {
  return {nullptr, {code, std::move(reason)}, std::move(location)};
}

bool is_known_to(const std::string& issuer, const std::string& person, const Contents& contents) {
  const Person* known = contents.person(person);
  return known != nullptr ? known->is_known_to(issuer) : person.starts_with(issuer + ":");
}

std::vector<std::string> names_of(const Profiles& profiles) {
  std::vector<std::string> names;
  for (const Profile* profile : profiles) names.push_back(profile->name);
  return names;
}

// Nobody's profile, by the evidence that came. What a token could change is worth a word.
Selection nobody_lets(const Facts& facts, const std::string& subject, const Profiles& candidates,
                      const Contents& contents) {
  std::string reason =
      "no profile of this node lets " + facts.evidence.person + " ask for the " + subject;
  for (const Profile* profile : candidates) {
    reason += "; " + profile->name + " would, if a token put them in " + either(profile->groups);
    const std::string off = claim_that_is_off(profile->groups, facts.evidence, contents);
    if (!off.empty() && reason.find(off) == std::string::npos) reason += ": " + off;
  }
  return none_of(Code::requester_not_allowed, std::move(reason));
}

Selection select_named(const Facts& facts, const std::string& subject, const Profiles& profiles,
                       const Profiles& fitting, const Contents& contents) {
  const std::string& name = facts.statement.profile;
  for (const Profile* profile : profiles) {
    if (profile->name != name) continue;
    if (std::find(fitting.begin(), fitting.end(), profile) != fitting.end()) return {profile};
    const std::string off = claim_that_is_off(profile->groups, facts.evidence, contents);
    return none_of(Code::requester_not_allowed,
                   facts.evidence.person + reasons::in_no_group + "profile " + name + ": " +
                       listed(profile->groups) + (off.empty() ? "" : "; " + off),
                   {profile->file, profile->line_of("requester")});
  }
  return none_of(Code::profile_unknown, "this node has no profile " + name + " for the " + subject);
}

// The profile of an order is the one that its terms name.
Selection select_for_acme(const Facts& facts, const Profile* named, const std::string& subject,
                          const Contents& contents) {
  const std::string& name = facts.statement.profile;
  const std::string& person = facts.evidence.person;
  if (named == nullptr)
    return none_of(Code::profile_unknown,
                   "this node has no profile " + name + " for the " + subject);
  if (!named->acme || plain_kind(facts.statement.kind) != statement::Kind::x509)
    return none_of(Code::requester_not_allowed, "profile " + name + " takes no orders by ACME",
                   {named->file, named->line});
  if (named->groups.empty() || is_member(person, named->groups, contents)) return {named};
  return none_of(Code::requester_not_allowed,
                 person + reasons::in_no_group + "profile " + name + ": " + listed(named->groups),
                 {named->file, named->line_of("requester")});
}

Profiles meant_for(Profiles profiles, const statement::Statement& statement) {
  std::erase_if(profiles, [&](const Profile* profile) {
    return profile->rules && !profile->rules->is_meant_for(statement);
  });
  return profiles;
}

}  // namespace

bool could_take(const Profile& profile, const std::string& person, const Contents& contents) {
  if (profile.acme) return false;
  return std::any_of(profile.groups.begin(), profile.groups.end(), [&](const std::string& name) {
    const Group& group = *contents.group(name);
    return group.has_member(person) ||
           std::any_of(group.claims.begin(), group.claims.end(), [&](const ClaimRule& rule) {
             return is_known_to(rule.issuer, person, contents);
           });
  });
}

bool is_for_login(const Profile& profile, const Contents& contents) {
  return std::ranges::any_of(contents.login_rules, [&](const auto& login) {
    return login.second.profile == profile.name;
  });
}

Selection select(const Contents& contents, const Facts& facts) {
  const statement::Statement& statement = facts.statement;
  const std::string& person = facts.evidence.person;
  const std::string subject =
      std::string(statement::title(statement.kind)) + " of root " + statement.root;
  const Profile* named = contents.profile(statement.root, statement.profile);
  if (facts.request_path != RequestPath::direct)
    return select_for_acme(facts, named, subject, contents);
  if (named != nullptr && named->acme) {
    return none_of(Code::requester_not_allowed,
                   "profile " + named->name + " takes only orders by ACME",
                   {named->file, named->line_of("acme")});
  }
  Profiles profiles;
  Profiles candidates;
  Profiles fitting;  // all of them candidates
  for (const Profile& profile : contents.profiles) {
    if (!profile.applies_to_root(statement.root) || profile.kind != plain_kind(statement.kind) ||
        profile.acme)
      continue;
    if (profile.rules && profile.rules->is_version_2() && &profile != named) continue;
    profiles.push_back(&profile);
    const bool fits = is_in(profile.groups, facts.evidence, contents);
    if (fits || could_take(profile, person, contents)) candidates.push_back(&profile);
    if (fits) fitting.push_back(&profile);
  }
  if (fitting.empty()) return nobody_lets(facts, subject, candidates, contents);
  if (!statement.profile.empty()) return select_named(facts, subject, profiles, fitting, contents);
  if (candidates.size() > 1 && !meant_for(fitting, statement).empty()) {
    candidates = meant_for(candidates, statement);
    fitting = meant_for(fitting, statement);
  }
  if (candidates.size() == 1) return {fitting.front()};
  Profiles others = candidates;
  std::erase_if(others,
                [&](const Profile* candidate) { return is_for_login(*candidate, contents); });
  if (others.size() == 1 && std::ranges::count(fitting, others.front()) > 0)
    return {others.front()};
  return none_of(Code::profile_unknown,
                 "several profiles of this node could apply to " + person +
                     ", by name or by a token's claims: name one with --profile: " +
                     listed(names_of(candidates)),
                 {candidates.back()->file, candidates.back()->line});
}

}  // namespace quorate::policy
