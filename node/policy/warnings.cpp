// What a policy allows, and its author may not have meant.

#include <algorithm>
#include <iterator>
#include <map>
#include <nlohmann/json.hpp>
#include <set>
#include <utility>

#include "node/policy/approvals.h"
#include "node/policy/format.h"
#include "node/policy/load.h"
#include "node/policy/rules.h"
#include "node/policy/selection.h"
#include "node/policy/x509_rules.h"
#include "proto/statement/request.h"

namespace quorate::policy {
namespace {

// False only of an X.509 profile for other usages.
bool allows_usages(const Profile& profile, x509::Usages usages) {
  const auto* rules = dynamic_cast<const X509Rules*>(profile.rules.get());
  return rules == nullptr || rules->allows(usages);
}

constexpr std::uint32_t min_threshold = 2;

const X509Rules& x509_rules_of(const Profile& profile) {
  return static_cast<const X509Rules&>(*profile.rules);
}

// The entries of `dns`, with `{person}` as each member who can order.
std::vector<std::string> host_entries(const Profile& profile, const Contents& contents) {
  std::vector<std::string> out;
  for (const Template& rule : x509_rules_of(profile).dns) {
    if (!rule.has(Template::Placeholder::person)) {
      out.push_back(rule.text());
      continue;
    }
    for (const Person& person : contents.persons) {
      if (person.accounts.empty() || !is_member(person.name, profile.groups, contents)) continue;
      out.push_back(rule.fill(statement::identity_of(person.name, nullptr, {})).value_or(""));
    }
  }
  return out;
}

// An entry of `pinning` that allows a name which `open` allows, too. Empty where there is none.
std::string shared_entry(const Profile& open, const Profile& pinning, const Contents& contents) {
  for (const std::string& pinned : host_entries(pinning, contents)) {
    for (const Template& rule : x509_rules_of(open).dns) {
      const std::string& free = rule.text();
      if (free == pinned || starred_part(free, pinned) || starred_part(pinned, free)) return pinned;
    }
  }
  if (pinning.acme->caa_must_pin_account()) return {};  // it allows no address
  for (const x509::Base& pinned : x509_rules_of(pinning).ip) {
    for (const x509::Base& free : x509_rules_of(open).ip) {
      if (covers({free}, pinned) || covers({pinned}, free)) return x509::text(pinned);
    }
  }
  return {};
}

std::vector<std::string> acme_warnings(const Profile& profile, const Contents& contents) {
  std::vector<std::string> out;
  const std::string it = "profile " + profile.name;
  // The file does not say what the root's threshold is.
  if (const std::uint32_t views = profile.acme->views.value_or(0); views > min_threshold) {
    out.push_back(it + " needs the views of " +
                  (views == AcmeRules::all_views ? "all" : std::to_string(views)) +
                  " members: where that is above the threshold of root " + profile.root +
                  ", orders can fail when a node is down, although the root can still sign");
  }
  if (profile.acme->accounts != AcmeRules::Accounts::any) return out;
  out.push_back(it +
                " takes any ACME account: whoever controls a name's DNS or its port 80 or 443 gets "
                "its certificate, and clients must make proofs from their own key alone. Pin "
                "accounts by `accounts = \"caa\"` or \"listed\" where that is not enough");
  std::vector<std::string> for_clients;
  for (const Profile& other : contents.profiles) {
    if ((other.applies_to_root(profile.root) || profile.applies_to_root(other.root)) &&
        other.kind == statement::Kind::x509 && allows_usages(other, x509::Usages::client))
      for_clients.push_back(other.name);
    if (!other.acme || other.acme->accounts == AcmeRules::Accounts::any) continue;
    const std::string shared = shared_entry(profile, other, contents);
    if (shared.empty()) continue;
    out.push_back(it + " gives any account names of " + shared + ", for which profile " +
                  other.name + " pins accounts: the front end chooses the profile");
  }
  if (for_clients.empty()) return out;
  out.push_back(
      it + " takes any ACME account, and root " + profile.root + " also signs for clients (" +
      listed(for_clients) +
      "): some servers accept a server certificate as a client certificate, so use two roots");
  return out;
}

// Everybody whom select() may meet, with what people call them: the file's persons, and for each
// issuer those who are not in it.
std::vector<std::pair<std::string, std::string>> everybody(const Contents& contents) {
  std::vector<std::pair<std::string, std::string>> out;
  for (const Person& person : contents.persons) out.emplace_back(person.name, person.name);
  for (const oidc::Issuer& issuer : contents.issuers) {
    out.emplace_back(issuer.name + ":", "anyone else with a token of " + issuer.name);
  }
  return out;
}

// Whoever can never leave the name of the profile out, a sentence for each set of profiles that
// stand in each other's way. Empty where everybody may.
std::vector<std::string> must_be_named(const Contents& contents) {
  std::map<std::pair<std::string, statement::Kind>, std::vector<const Profile*>> by_root_and_kind;
  for (const Profile& profile : contents.profiles) {
    by_root_and_kind[{profile.root, profile.kind}].push_back(&profile);
    for (const std::string& root : profile.later_roots)
      by_root_and_kind[{root, profile.kind}].push_back(&profile);
  }
  std::vector<std::string> out;
  for (const auto& [root_and_kind, profiles] : by_root_and_kind) {
    std::map<std::vector<std::string>, std::vector<std::string>>
        requesters;  // by names of profiles
    for (const auto& [person, called] : everybody(contents)) {
      std::vector<std::string> candidates;
      std::size_t for_servers = 0;
      std::size_t for_clients = 0;
      for (const Profile* profile : profiles) {
        if (!could_take(*profile, person, contents)) continue;
        candidates.push_back(profile->name);
        if (is_for_login(*profile, contents)) continue;
        if (allows_usages(*profile, x509::Usages::server)) ++for_servers;
        if (allows_usages(*profile, x509::Usages::client)) ++for_clients;
      }
      if (for_servers > 1 || for_clients > 1) requesters[candidates].push_back(called);
    }
    for (const auto& [names, people] : requesters) {
      if (root_and_kind.second == statement::Kind::cosign) {
        out.push_back(either(people) +
                      " must set QUORATE_PROFILE for a type or repository that several of these "
                      "profiles allow: " +
                      listed(names));
        continue;
      }
      out.push_back(either(people) + " must always name the profile for " +
                    std::string(statement_keyword(root_and_kind.second)) + " under the root " +
                    root_and_kind.first + ": --profile " + either(names));
    }
  }
  return out;
}

// A login asks for one principal and the profile's extensions, and for no critical option.
std::vector<std::string> login_warnings(const Contents& contents) {
  std::vector<std::string> out;
  for (const wire::Login& login : contents.logins) {
    const nlohmann::json ssh = contents.profile(login.root, login.profile)->rules->to_json();
    const auto command = ssh.at("force_command").get<std::string>();
    const bool needs_source = ssh.at("source_address").at("required").get<bool>();
    if (!needs_source && (command == "forbidden" || command == "allowed")) continue;
    out.push_back("`quorate login` is refused under profile " + login.profile +
                  ", which requires `" + (needs_source ? "source_address" : "force_command") +
                  "`: give logins a profile without it");
  }
  return out;
}

using IsOut = Policy::IsOut;

bool nobody_is_out(const std::string& /*person*/, const std::optional<ssh::PublicKey>& /*key*/) {
  return false;
}

bool can_sign(const Person& person, Evidence evidence, const IsOut& is_out) {
  const bool takes_any = evidence == Evidence::key || evidence == Evidence::key_and_oidc;
  return std::ranges::any_of(person.keys, [&](const ssh::PublicKey& key) {
    return (takes_any || is_fido(key.kind())) && !is_out(person.name, key);
  });
}

bool can_give(const Person& person, Evidence evidence, const IsOut& is_out) {
  if (takes_token(evidence) && person.subjects.empty()) return false;
  return takes_key(evidence) ? can_sign(person, evidence, is_out)
                             : !is_out(person.name, std::nullopt);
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

Requesters requesters_of(const Profile& profile, const Contents& contents, const IsOut& is_out,
                         std::size_t enough) {
  Requesters out;
  std::set<std::string> claim_issuers;
  for (const std::string& name : profile.groups) {
    const Group& group = *contents.group(name);
    for (const ClaimRule& rule : group.claims) claim_issuers.insert(rule.issuer);
  }
  for (const Person& person : contents.persons) {
    if (out.persons.size() == enough) break;
    const bool may_be_in =
        is_member(person.name, profile.groups, contents) ||
        std::any_of(person.subjects.begin(), person.subjects.end(),
                    [&](const Subject& subject) { return claim_issuers.contains(subject.issuer); });
    if (!may_be_in || !can_give(person, profile.evidence, is_out)) continue;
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
bool can_be_met(const Profile& profile, const Contents& contents, const IsOut& is_out,
                Counts counts) {
  std::vector<std::vector<std::size_t>> fits;
  for (const Person& person : contents.persons) {
    if (!counts(person)) continue;
    std::vector<std::size_t> rules;
    for (std::size_t rule = 0; rule < profile.approvals.size(); ++rule) {
      const ApprovalRule& approval = profile.approvals[rule];
      if (is_member(person.name, approval.groups, contents) &&
          can_sign(person, approval.evidence, is_out))
        rules.push_back(rule);
    }
    if (!rules.empty()) fits.push_back(std::move(rules));
  }
  std::vector<std::uint64_t> needed;
  for (const ApprovalRule& rule : profile.approvals) needed.push_back(rule.count);
  return assign(fits, needed).is_complete();
}

bool somebody_can_be_approved(const Profile& profile, const Contents& contents,
                              const Requesters& requesters, const IsOut& is_out) {
  // If all together are enough, only the 15 or fewer who are needed can fail as requesters. So the
  // search below ends early, however many people there are.
  if (!can_be_met(profile, contents, is_out, [](const Person& /*anybody*/) { return true; }))
    return false;
  const auto without = [&](const Person* requester) {
    return can_be_met(profile, contents, is_out,
                      [&](const Person& person) { return &person != requester; });
  };
  const auto disambiguated_name = [&](const std::string& issuer) {
    return can_be_met(profile, contents, is_out, [&](const Person& person) {
      return !contents.names_people(issuer) || person.is_known_to(issuer);
    });
  };
  return std::ranges::any_of(requesters.persons, without) ||
         std::ranges::any_of(requesters.open_issuers, disambiguated_name);
}

// Why nobody can get anything under the profile at present; empty if somebody can.
std::string what_is_lacking(const Profile& profile, const Contents& contents,
                            const Requesters& requesters, const IsOut& is_out) {
  if (requesters.persons.empty() && requesters.open_issuers.empty())
    return "nobody in " + listed(profile.groups) + " has " + what_it_takes(profile.evidence);
  for (const ApprovalRule& rule : profile.approvals) {
    const auto people = static_cast<std::uint64_t>(
        std::ranges::count_if(contents.persons, [&](const Person& person) {
          return is_member(person.name, rule.groups, contents) &&
                 can_sign(person, rule.evidence, is_out);
        }));
    if (people >= rule.count) continue;
    return "it needs " + std::to_string(rule.count) +
           (rule.count == 1 ? " approval, and " : " approvals, and ") +
           (people == 0 ? "nobody" : "only " + std::to_string(people)) + " in " +
           listed(rule.groups) + (people > 1 ? " have " : " has ") + what_it_takes(rule.evidence);
  }
  if (profile.approvals.empty() || somebody_can_be_approved(profile, contents, requesters, is_out))
    return {};
  return "its approvals can't be met, since nobody can approve their own request or count for two "
         "rules. If the requester is known only by an ID token, approvers need an `oidc` entry for "
         "the same issuer";
}

std::string what_is_lacking(const Profile& profile, const Contents& contents, const IsOut& is_out) {
  // Of more requesters than a request has approvals, one is not needed as an approver.
  if (!profile.acme)
    return what_is_lacking(profile, contents,
                           requesters_of(profile, contents, is_out, statement::evidence_limit),
                           is_out);
  const auto can_order = [&](const Person& person) {
    return !person.accounts.empty() && is_member(person.name, profile.groups, contents) &&
           !is_out(person.name, std::nullopt);
  };
  if (profile.groups.empty() || std::ranges::any_of(contents.persons, can_order)) return {};
  return "nobody in " + listed(profile.groups) + " has an `acme` account";
}

Status check_total(const Section& section, const Profile& profile) {
  std::uint64_t total = 0;
  for (const ApprovalRule& rule : profile.approvals) total += rule.count;
  if (total < statement::evidence_limit) return Done{};
  return section.expected("count", Item{"", profile.approvals.front().line},
                          "at most " + std::to_string(statement::evidence_limit - 1) +
                              " approvals in total: a request can't hold more");
}

// `cosign verify` takes any attestation by a key for a signature, so the weakest profile decides.
std::vector<std::string> cosign_warnings(const Contents& contents) {
  const auto approvals_of = [](const Profile& profile) {
    std::multiset<std::tuple<std::uint64_t, std::set<std::string>, Evidence>> rules;
    for (const ApprovalRule& rule : profile.approvals)
      rules.emplace(rule.count, std::set(rule.groups.begin(), rule.groups.end()), rule.evidence);
    return rules;
  };
  std::vector<std::string> out;
  for (const Profile& profile : contents.profiles) {
    if (profile.kind != statement::Kind::cosign) continue;
    const auto first = std::ranges::find_if(contents.profiles, [&](const Profile& other) {
      return other.kind == profile.kind &&
             (other.applies_to_root(profile.root) || profile.applies_to_root(other.root));
    });
    if (approvals_of(*first) == approvals_of(profile)) continue;
    out.push_back("profiles " + first->name + " and " + profile.name +
                  " need different approvals, but `cosign verify` accepts whatever their root "
                  "signs under either: give each a root of its own");
  }
  return out;
}

}  // namespace

std::vector<std::string> erasure_warnings(const Policy& policy, std::uint64_t keep_texts_s) {
  constexpr std::uint64_t request_days = 8;  // it lives for seven days, and is kept a day longer
  std::vector<std::string> out;
  for (const Profile& profile : policy.contents().profiles) {
    const auto* const rules = dynamic_cast<const X509Rules*>(profile.rules.get());
    if (rules == nullptr || rules->max_validity_s <= x509::validity_limit_s) continue;
    const std::uint64_t days =
        (rules->max_validity_s + x509::day_s - 1) / x509::day_s + request_days;
    if (keep_texts_s == 0 || keep_texts_s >= days * x509::day_s) continue;
    out.push_back("node.toml: `keep_texts` is below " + std::to_string(days) +
                  " days, so `quorate revoke PERSON` will miss valid certificates of profile " +
                  profile.name);
  }
  return out;
}

std::vector<std::string> warnings(const Policy& policy) {
  std::vector<std::string> out = policy.contents().warnings;
  std::ranges::move(login_warnings(policy.contents()), std::back_inserter(out));
  std::ranges::move(cosign_warnings(policy.contents()), std::back_inserter(out));
  std::ranges::move(must_be_named(policy.contents()), std::back_inserter(out));
  for (const Profile& profile : policy.contents().profiles) {
    if (profile.acme)
      std::ranges::move(acme_warnings(profile, policy.contents()), std::back_inserter(out));
    if (profile.kind == statement::Kind::access && profile.evidence == Evidence::oidc &&
        !profile.client) {
      out.push_back("profile " + profile.name +
                    " takes ID tokens alone and has no `requester.client`: whoever steals its "
                    "gateway can get all that a token gets, such as SSH certificates, for "
                    "everybody who logs in there");
    }
    if (!profile.rules) continue;
    if (auto warning = profile.rules->warning(profile)) out.push_back(std::move(*warning));
  }
  return out;
}

// Whether what a profile asks for can be given: by whom, with what, often enough.

Status TemplateCheck::operator()(const Template& text, const std::string& key) const {
  const Item item{text.text(), profile.line_of(key)};
  const std::string name = key.substr(key.find('.') + 1);
  if (profile.acme && (text.needs_token() || text.has(Template::Placeholder::own_account) ||
                       (profile.groups.empty() && text.has(Template::Placeholder::person)))) {
    return section.expected(
        name, item,
        "no such placeholder in `" + text.text() +
            "`: ACME fills only {person}, and only with `accounts = \"listed\"`");
  }
  if (text.needs_token() && !takes_token(profile.evidence)) {
    return section.expected(name, item,
                            "no ID token placeholder in `" + text.text() + "`: the evidence `" +
                                std::string(policy::name(profile.evidence)) +
                                "` includes no ID token");
  }
  if (text.has(Template::Placeholder::email_local) && !has_email_domains) {
    return section.expected(
        name, item,
        "an issuer with `email_domains` for `" + text.text() +
            "`: otherwise anyone who can choose their email address could choose this value");
  }
  return Done{};
}

Status check_sound(const Section& section, const Profile& profile, Contents& contents) {
  const std::string allows_nothing = "profile " + profile.name + " allows nothing yet: ";
  if (profile.acme) {
    if (const std::string lacking = what_is_lacking(profile, contents, nobody_is_out);
        !lacking.empty())
      contents.warnings.push_back(allows_nothing + lacking);
    return profile.rules->check_templates({section, profile, false});
  }
  QUORATE_CHECK(check_total(section, profile));
  const auto has_domains = [](const oidc::Issuer& issuer) { return !issuer.email_domains.empty(); };
  if (profile.rules) {
    QUORATE_CHECK(profile.rules->check_templates(
        {section, profile, std::ranges::any_of(contents.issuers, has_domains)}));
  }
  const Requesters requesters = requesters_of(profile, contents, nobody_is_out, SIZE_MAX);
  if (const std::string lacking = what_is_lacking(profile, contents, requesters, nobody_is_out);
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

Status Policy::check_somebody_can(std::string_view root, std::optional<statement::Kind> kind,
                                  const IsOut& is_out) const {
  Error error{Code::requester_not_allowed, "its policy has no profile for that"};
  for (const Profile& profile : contents_->profiles) {
    // A root that signs only CRLs signs for nobody. A profile for lists has rules only to add less.
    if (!profile.applies_to_root(root) ||
        (kind ? profile.kind != *kind : profile.kind == statement::Kind::crl) ||
        (kind == statement::Kind::revocation && profile.rules))
      continue;
    const std::string lacking = what_is_lacking(profile, *contents_, is_out);
    if (lacking.empty()) return Done{};
    if (what_is_lacking(profile, *contents_, nobody_is_out).empty()) {
      error = {Code::revoked,
               "profile " + profile.name + ": not counting revoked people, " + lacking};
    } else if (error.code != Code::revoked) {
      error.message = "profile " + profile.name + ": " + lacking;
    }
  }
  return Unexpected(std::move(error));
}

bool Policy::has_profile_for(const std::string& person, std::string_view root,
                             statement::Kind kind) const {
  return std::ranges::any_of(contents_->profiles, [&](const Profile& profile) {
    return profile.applies_to_root(root) && profile.kind == kind &&
           could_take(profile, person, *contents_);
  });
}

}  // namespace quorate::policy
