// Whether what a profile asks for can be given: by whom, with what, often enough.

#include <algorithm>
#include <set>

#include "node/policy/assignment.h"
#include "node/policy/load.h"
#include "node/policy/rules.h"
#include "proto/statement/request.h"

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

// Who could serve which rule, of those persons for whom `counts` holds.
template <typename Counts>
bool can_be_met(const Profile& profile, const Contents& contents, Counts counts) {
  std::vector<std::vector<std::size_t>> fits;
  for (const Person& person : contents.persons) {
    if (!counts(person)) continue;
    std::vector<std::size_t> rules;
    for (std::size_t rule = 0; rule < profile.approvals.size(); ++rule) {
      const ApprovalRule& approval = profile.approvals[rule];
      if (is_member(person.name, approval.groups, contents) && can_sign(person, approval.evidence))
        rules.push_back(rule);
    }
    if (!rules.empty()) fits.push_back(std::move(rules));
  }
  std::vector<std::uint64_t> needed;
  for (const ApprovalRule& rule : profile.approvals) needed.push_back(rule.count);
  return assign(fits, needed).is_complete();
}

bool somebody_can_be_approved(const Profile& profile, const Contents& contents,
                              const Requesters& requesters) {
  // If all together are enough, only the 15 or fewer who are needed can fail as requesters. So the
  // search below ends early, however many people there are.
  if (!can_be_met(profile, contents, [](const Person& /*anybody*/) { return true; })) return false;
  const auto without = [&](const Person* requester) {
    return can_be_met(profile, contents, [&](const Person& one) { return &one != requester; });
  };
  const auto told_apart = [&](const std::string& issuer) {
    return can_be_met(profile, contents, [&](const Person& one) {
      return !contents.names_people(issuer) || one.is_known_to(issuer);
    });
  };
  return std::ranges::any_of(requesters.persons, without) ||
         std::ranges::any_of(requesters.open_issuers, told_apart);
}

// Why nobody can get anything under the profile at present; empty if somebody can.
std::string what_is_lacking(const Profile& profile, const Contents& contents,
                            const Requesters& requesters) {
  if (requesters.persons.empty() && requesters.open_issuers.empty())
    return "nobody in " + listed(profile.groups) + " has " + what_it_takes(profile.evidence);
  for (const ApprovalRule& rule : profile.approvals) {
    const auto people = static_cast<std::uint64_t>(
        std::ranges::count_if(contents.persons, [&](const Person& person) {
          return is_member(person.name, rule.groups, contents) && can_sign(person, rule.evidence);
        }));
    if (people >= rule.count) continue;
    return "it needs " + std::to_string(rule.count) +
           (rule.count == 1 ? " approval, and " : " approvals, and ") +
           (people == 0 ? "nobody" : "only " + std::to_string(people)) + " in " +
           listed(rule.groups) + (people > 1 ? " have " : " has ") + what_it_takes(rule.evidence);
  }
  if (profile.approvals.empty() || somebody_can_be_approved(profile, contents, requesters))
    return {};
  return "its approvals can't be met, since nobody can approve their own request or count for two "
         "rules. If the requester is known only by an ID token, approvers need an `oidc` entry for "
         "the same issuer";
}

Status check_total(const Section& section, const Profile& profile) {
  std::uint64_t total = 0;
  for (const ApprovalRule& rule : profile.approvals) total += rule.count;
  if (total < request::evidence_limit) return Done{};
  return section.expected("count", Item{"", profile.approvals.front().line},
                          "at most " + std::to_string(request::evidence_limit - 1) +
                              " approvals in total: a request can't hold more");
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

Status check_sound(const Section& section, const Profile& profile, Contents& contents) {
  const std::string allows_nothing = "profile " + profile.name + " allows nothing yet: ";
  if (profile.acme) {
    const auto can_order = [&](const auto& account) {
      return is_member(account.second, profile.groups, contents);
    };
    if (!profile.groups.empty() && std::ranges::none_of(contents.accounts, can_order)) {
      contents.warnings.push_back(allows_nothing + "nobody in " + listed(profile.groups) +
                                  " has an `acme` account");
    }
    return profile.rules->check_templates({section, profile, false});
  }
  QUORATE_CHECK(check_total(section, profile));
  const auto has_domains = [](const oidc::Issuer& issuer) { return !issuer.email_domains.empty(); };
  if (profile.rules) {
    QUORATE_CHECK(profile.rules->check_templates(
        {section, profile, std::ranges::any_of(contents.issuers, has_domains)}));
  }
  const Requesters requesters = requesters_of(profile, contents);
  if (const std::string lacking = what_is_lacking(profile, contents, requesters);
      !lacking.empty()) {
    contents.warnings.push_back(allows_nothing + lacking);
    return Done{};
  }
  const bool can_fill = std::ranges::any_of(requesters.issuers, [&](const std::string& issuer) {
    return has_domains(*contents.issuer(issuer));
  });
  if (profile.rules && !can_fill && !profile.rules->check_templates({section, profile, false})) {
    contents.warnings.push_back("profile " + profile.name +
                                " can't fill {oidc.email.local}: no issuer of its requesters has "
                                "`email_domains`");
  }
  return Done{};
}

}  // namespace quorate::policy
