#include "node/policy/profile.h"

#include <nlohmann/json.hpp>

#include "node/policy/acme_rules.h"
#include "proto/statement/canonical_json.h"
#include "proto/statement/kinds.h"

namespace quorate::policy {

using nlohmann::json;

namespace {

json json_of(const std::optional<Rate>& rate) {
  if (!rate) return nullptr;
  return {{"count", rate->count}, {"seconds", rate->seconds}};
}

json json_of(const ClaimRule& rule) {
  if (rule.tests.front().match == ClaimTest::Match::exactly) {
    const ClaimTest& only = rule.tests.front();
    return {{"claim", only.claim}, {"issuer", rule.issuer}, {"value", only.value}};
  }
  json claims = json::object();
  for (const ClaimTest& test : rule.tests) claims[test.claim] = test.value;
  return {{"claims", claims}, {"issuer", rule.issuer}};
}

json json_of(const ApprovalRule& rule) {
  return {{"count", rule.count},
          {"evidence", name(rule.evidence)},
          {"groups", rule.groups},
          {"within", rule.within_s}};
}

}  // namespace

bool Person::is_known_to(const std::string& issuer) const {
  return std::any_of(subjects.begin(), subjects.end(),
                     [&](const Subject& subject) { return subject.issuer == issuer; });
}

bool Person::has_fido_key() const {
  return std::any_of(keys.begin(), keys.end(),
                     [](const ssh::PublicKey& key) { return ssh::is_fido(key.kind()); });
}

bool Group::has_member(const std::string& person) const { return member_set.contains(person); }

std::string_view name(Evidence evidence) {
  switch (evidence) {
    case Evidence::key: return "key";
    case Evidence::key_touch: return "key-touch";
    case Evidence::key_verified: return "key-verified";
    case Evidence::oidc: return "oidc";
    case Evidence::key_and_oidc: return "key+oidc";
  }
  return {};
}

std::string_view statement_keyword(statement::Kind kind) { return info_of(kind).name; }

std::vector<std::string_view> kind_names() {
  std::vector<std::string_view> names;
  for (const statement::KindInfo& info : statement::kinds) {
    if (!info.name.empty()) names.push_back(info.name);
  }
  return names;
}

bool Profile::applies_to_root(std::string_view root_name) const {
  return root == root_name || std::ranges::find(later_roots, root_name) != later_roots.end();
}

std::size_t Profile::line_of(const std::string& key) const {
  const auto found = lines.find(key);
  return found == lines.end() ? line : found->second;
}

const Person* Contents::person(const std::string& wanted) const {
  const auto found = person_indexes.find(wanted);
  return found == person_indexes.end() ? nullptr : &persons[found->second];
}
const Group* Contents::group(const std::string& wanted) const {
  const auto found = group_indexes.find(wanted);
  return found == group_indexes.end() ? nullptr : &groups[found->second];
}
const oidc::Issuer* Contents::issuer(const std::string& wanted) const {
  const auto found = std::ranges::find(issuers, wanted, &oidc::Issuer::name);
  return found == issuers.end() ? nullptr : &*found;
}
const Profile* Contents::profile(std::string_view root, std::string_view wanted) const {
  const auto found = std::ranges::find(profiles, wanted, &Profile::name);
  return found == profiles.end() || !found->applies_to_root(root) ? nullptr : &*found;
}

bool Contents::names_people(const std::string& issuer_name) const {
  const oidc::Issuer* known = issuer(issuer_name);
  return known == nullptr || known->binding == oidc::Binding::nonce;
}

std::string canonical_json(const Profile& profile) {
  json approvals = json::array();
  for (const ApprovalRule& rule : profile.approvals) approvals.push_back(json_of(rule));
  json hours = json::array();
  for (const WeeklyHours& window : profile.hours) hours.push_back(window.text());
  json out = {{"approval", approvals},
              {"life", profile.ttl_s},
              {"limits",
               {{"hours", hours},
                {"per_profile", json_of(profile.per_profile)},
                {"per_requester", json_of(profile.per_requester)}}},
              {"name", profile.name},
              {"needs_fresh_list", profile.needs_fresh_list},
              {"requester", {{"evidence", name(profile.evidence)}, {"groups", profile.groups}}},
              {"statement", statement_keyword(profile.kind)}};
  if (profile.client)
    out["requester"]["client"] = {{"id", profile.client->id}, {"url", profile.client->url}};
  if (profile.rules) out[profile.section] = profile.rules->to_json();
  if (profile.acme) {
    out["acme"] = acme_json(*profile.acme);
    out["requester"].erase("evidence");
    if (profile.groups.empty()) out["requester"] = nullptr;
  }
  return statement::canonical(out);
}

std::string canonical_people(const Contents& contents, std::size_t first_person) {
  json persons = json::array();
  for (const Person& person : std::span(contents.persons).subspan(first_person)) {
    json keys = json::array();
    for (const ssh::PublicKey& key : person.keys) keys.push_back(key.fingerprint());
    json subjects = json::array();
    for (const Subject& subject : person.subjects) {
      subjects.push_back({{"issuer", subject.issuer}, {"subject", subject.subject}});
    }
    persons.push_back({{"keys", keys}, {"name", person.name}, {"oidc", subjects}});
    // Only where there are any, so that other people keep their text.
    if (!person.accounts.empty()) persons.back()["acme"] = person.accounts;
    if (!person.own_account.empty() && person.own_account != person.name)
      persons.back()["account"] = person.own_account;
  }
  json groups = json::array();
  for (const Group& group : contents.groups) {
    json claims = json::array();
    for (const ClaimRule& rule : group.claims) claims.push_back(json_of(rule));
    // Persons who are added later also join their groups later.
    const auto first = std::ranges::partition_point(group.members, [&](const std::string& name) {
      return contents.person_indexes.at(name) < first_person;
    });
    groups.push_back({{"members", std::vector(first, group.members.end())},
                      {"name", group.name},
                      {"oidc", claims}});
  }
  json issuers = json::array();
  for (const oidc::Issuer& issuer : contents.issuers) {
    json algorithms = json::array();
    for (const oidc::Algorithm algorithm : issuer.algorithms) {
      algorithms.push_back(jose::name(algorithm));
    }
    issuers.push_back({{"algorithms", algorithms},
                       {"audience", issuer.audience},
                       {"ca_file", issuer.ca_file},
                       {"email_domains", issuer.email_domains},
                       {"issuer", issuer.identifier},
                       {"keys_file", issuer.keys_file},
                       {"max_age", issuer.max_age_s},
                       {"name", issuer.name}});
    // Only where it is said: else a policy would mean the same and have another text.
    if (issuer.binding == oidc::Binding::audience) issuers.back()["binding"] = "audience";
    if (!issuer.trusted_email_claim.empty())
      issuers.back()["trusted_email_claim"] = issuer.trusted_email_claim;
    if (!issuer.account_claim.empty()) issuers.back()["account_claim"] = issuer.account_claim;
    if (!issuer.system_accounts.empty()) issuers.back()["system_accounts"] = issuer.system_accounts;
    const auto login = contents.login_rules.find(issuer.name);
    if (login == contents.login_rules.end()) continue;
    issuers.back()["login"] = {{"guests", login->second.admits_guests},
                               {"profile", login->second.profile},
                               {"scopes", login->second.scopes}};
  }
  json out = {{"groups", groups}, {"issuers", issuers}, {"persons", persons}};
  for (const wire::Successor& successor : contents.successors) {
    out["successors"].push_back(json{{"by", successor.by},
                                     {"name", successor.root},
                                     {"renewals_from", successor.renewals_from}});
  }
  return statement::canonical(out);
}

}  // namespace quorate::policy
