// Whether what a profile asks for can be given at all: by whom, with what, often enough.

#include <algorithm>
#include <set>

#include "node/policy/assignment.h"
#include "node/policy/load.h"
#include "node/policy/rules.h"
#include "proto/request/request.h"

namespace quorate::policy {

namespace {

bool can_sign(const Person& person, Evidence evidence) {
  return evidence == Evidence::key || evidence == Evidence::key_and_oidc ? !person.keys.empty()
                                                                         : person.has_fido_key();
}

bool can_give(const Person& person, Evidence evidence) {
  if (takes_token(evidence) && person.subjects.empty()) return false;
  return !takes_key(evidence) || can_sign(person, evidence);
}

std::string what_it_takes(Evidence evidence) {
  switch (evidence) {
    case Evidence::key: return "a key";
    case Evidence::key_touch:
    case Evidence::key_verified: return "a FIDO key (sk-…)";
    case Evidence::oidc: return "an `oidc` entry";
    case Evidence::key_and_oidc: return "a key and an `oidc` entry";
  }
  return {};
}

// Who might ask under a profile.
struct Requesters {
  std::vector<const Person*> persons;
  std::set<std::string> open_issuers;  // whose tokens may name somebody who is not in the file
  std::set<std::string> issuers;       // whose tokens count at all
};

Requesters requesters_of(const Profile& profile, const Contents& contents) {
  Requesters out;
  std::set<std::string> claim_issuers;
  std::set<std::string> members;
  for (const std::string& name : profile.groups) {
    const Group& group = *contents.group(name);
    members.insert(group.members.begin(), group.members.end());
    for (const ClaimRule& rule : group.claims) claim_issuers.insert(rule.issuer);
  }
  for (const Person& person : contents.persons) {
    const bool may_be_in =
        members.contains(person.name) ||
        std::any_of(person.subjects.begin(), person.subjects.end(),
                    [&](const Subject& one) { return claim_issuers.contains(one.issuer); });
    if (!may_be_in || !can_give(person, profile.evidence)) continue;
    out.persons.push_back(&person);
    if (!takes_token(profile.evidence)) continue;
    for (const Subject& subject : person.subjects) out.issuers.insert(subject.issuer);
  }
  if (profile.evidence == Evidence::oidc) {
    out.open_issuers = claim_issuers;
    out.issuers.merge(std::set<std::string>(claim_issuers));
  }
  return out;
}

// Who could serve which rule, when `requester` asks, or somebody known to `issuer` only.
bool can_be_met(const Profile& profile, const Contents& contents, const Person* requester,
                const std::string& issuer) {
  std::vector<std::vector<std::size_t>> fits;
  for (const Person& person : contents.persons) {
    if (&person == requester) continue;
    const bool is_told_apart = !contents.names_people(issuer) || person.is_known_to(issuer);
    if (requester == nullptr && !is_told_apart) continue;
    std::vector<std::size_t> rules;
    for (std::size_t rule = 0; rule < profile.approvals.size(); ++rule) {
      const ApprovalRule& approval = profile.approvals[rule];
      if (is_member(person.name, approval.groups, contents) && can_sign(person, approval.evidence))
        rules.push_back(rule);
    }
    fits.push_back(std::move(rules));
  }
  std::vector<std::uint64_t> counts;
  for (const ApprovalRule& rule : profile.approvals) counts.push_back(rule.count);
  return assign(fits, counts).is_complete();
}

Status check_approvers_exist(const Section& section, const Profile& profile,
                             const Contents& contents, const Requesters& requesters) {
  if (profile.approvals.empty()) return Done{};
  std::uint64_t total = 0;
  for (const ApprovalRule& rule : profile.approvals) {
    std::uint64_t people = 0;
    for (const Person& person : contents.persons) {
      if (is_member(person.name, rule.groups, contents) && can_sign(person, rule.evidence))
        ++people;
    }
    if (people == 0) {
      return section.expected("groups", Item{"", rule.line},
                              "somebody who is named in " + listed(rule.groups) + " and has " +
                                  what_it_takes(rule.evidence) + ", for the evidence `" +
                                  std::string(name(rule.evidence)) + "`");
    }
    if (people < rule.count) {
      return section.expected("count", Item{"", rule.line},
                              "at most " + std::to_string(people) +
                                  ": that is how many persons in " + listed(rule.groups) +
                                  " have " + what_it_takes(rule.evidence));
    }
    total += rule.count;
  }
  const Item first{"", profile.approvals.front().line};
  if (total > request::evidence_limit - 1) {
    return section.expected("count", first,
                            "at most " + std::to_string(request::evidence_limit - 1) +
                                " approvals in total: a request can't hold more");
  }
  const bool somebody_can =
      std::any_of(
          requesters.persons.begin(), requesters.persons.end(),
          [&](const Person* person) { return can_be_met(profile, contents, person, ""); }) ||
      std::ranges::any_of(requesters.open_issuers, [&](const std::string& issuer) {
        return can_be_met(profile, contents, nullptr, issuer);
      });
  if (!somebody_can) {
    return section.expected("count", first,
                            "counts that can be met: nobody can approve their own request or count "
                            "for two rules. If the requester is known only by an ID token, "
                            "approvers need an `oidc` entry for the same issuer");
  }
  return Done{};
}

}  // namespace

Status TemplateCheck::operator()(const Template& text, const std::string& key) const {
  const Item place{text.text(), profile.line_of(key)};
  const std::string name = key.substr(key.find('.') + 1);
  if (profile.acme &&
      (text.needs_token() || (profile.groups.empty() && text.has(Template::Place::person)))) {
    return section.expected(
        name, place,
        "no such placeholder in `" + text.text() +
            "`: ACME fills only {person}, and only with `accounts = \"listed\"`");
  }
  if (text.needs_token() && !takes_token(profile.evidence)) {
    return section.expected(name, place,
                            "no ID token placeholder in `" + text.text() + "`: the evidence `" +
                                std::string(policy::name(profile.evidence)) +
                                "` includes no ID token");
  }
  if (text.has(Template::Place::email_local) && !has_email_domains) {
    return section.expected(
        name, place,
        "an issuer with `email_domains` for `" + text.text() +
            "`: otherwise anyone who can choose their email address could choose this value");
  }
  return Done{};
}

Status check_sound(const Section& section, const Profile& profile, const Contents& contents) {
  if (profile.acme) {
    const auto can_order = [&](const auto& account) {
      return is_member(account.second, profile.groups, contents);
    };
    if (!profile.groups.empty() && std::ranges::none_of(contents.accounts, can_order))
      return section.expected("requester", "groups with a member who has an `acme` account");
    return profile.rules->check_templates({section, profile, false});
  }
  const Requesters requesters = requesters_of(profile, contents);
  if (requesters.persons.empty() && requesters.open_issuers.empty()) {
    return section.expected("requester",
                            "groups with somebody who has " + what_it_takes(profile.evidence) +
                                ", for the evidence `" + std::string(name(profile.evidence)) + "`");
  }
  const bool has_domains = std::any_of(
      requesters.issuers.begin(), requesters.issuers.end(),
      [&](const std::string& issuer) { return !contents.issuer(issuer)->email_domains.empty(); });
  if (profile.rules) QUORATE_CHECK(profile.rules->check_templates({section, profile, has_domains}));
  return check_approvers_exist(section, profile, contents, requesters);
}

}  // namespace quorate::policy
