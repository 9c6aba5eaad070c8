#include "node/policy/profile.h"

#include <algorithm>
#include <array>

#include <nlohmann/json.hpp>

#include "node/policy/rules.h"
#include "proto/statement/canonical_json.h"

namespace quorate::policy {

using nlohmann::json;
using statement::Kind;

namespace {

constexpr std::array kinds = {Kind::ssh_user, Kind::ssh_host,   Kind::file, Kind::access,
                              Kind::bundle,   Kind::revocation, Kind::krl,  Kind::apt,
                              Kind::git,      Kind::sums,       Kind::rpm,  Kind::minisign,
                              Kind::nix,      Kind::x509,       Kind::crl,  Kind::issuing_ca};

template <typename Named>
const Named* find_named(const std::vector<Named>& all, const std::string& name) {
  const auto found =
      std::find_if(all.begin(), all.end(), [&](const Named& one) { return one.name == name; });
  return found == all.end() ? nullptr : &*found;
}

json json_of(const std::optional<Rate>& rate) {
  if (!rate) return nullptr;
  return {{"count", rate->count}, {"seconds", rate->seconds}};
}

json json_of(const SshRules& rules) {
  json within = json::array();
  for (const NamedNetwork& network : rules.source_within) within.push_back(network.text);
  std::string command = rules.force_command.command;
  if (rules.force_command.rule != ForceCommand::Rule::exact) {
    command = rules.force_command.rule == ForceCommand::Rule::allowed ? "allowed" : "forbidden";
  }
  json out = {{"extensions", texts_of(rules.extensions)},
              {"force_command", command},
              {"key_id", rules.key_id ? json(rules.key_id->text()) : json(nullptr)},
              {"max_validity", rules.max_validity_s},
              {"principals", texts_of(rules.principals)},
              {"source_address", {{"required", rules.source_address_required}, {"within", within}}},
              {"subject_keys", texts_of(rules.subject_keys)}};
  // Only where it is there: nodes that do not know the key have the same hash for the same profile.
  if (!rules.critical_options.empty()) out["critical_options"] = texts_of(rules.critical_options);
  if (rules.allows_chosen_serials) out["chosen_serials"] = true;
  return out;
}

json json_of(const X509Rules& rules) {
  json usages = json::array();
  if (has_server(rules.usages)) usages.push_back("server");
  if (has_client(rules.usages)) usages.push_back("client");
  json networks = json::array();
  for (const x509::Base& network : rules.ip) networks.push_back(x509::text(network));
  return {{"common_name", rules.common_name ? json(rules.common_name->text()) : json(nullptr)},
          {"dns", texts_of(rules.dns)},
          {"email", texts_of(rules.email)},
          {"ip", networks},
          {"max_validity", rules.max_validity_s},
          {"organizations", texts_of(rules.organizations)},
          {"subject_keys", texts_of(rules.subject_keys)},
          {"usages", usages},
          {"wildcards", rules.allows_wildcards}};
}

json json_of(const FileRules& rules) {
  return {{"max_size", rules.max_size ? json(*rules.max_size) : json(nullptr)},
          {"namespaces", rules.namespaces}};
}

json json_of(const AccessRules& rules) {
  return {{"actions", rules.actions},
          {"audiences", rules.audiences},
          {"max_life", rules.max_life_s},
          {"resources", rules.resources},
          {"subject", rules.subject.text()}};
}

json json_of(const ReleaseRules& rules) {
  json out = rules.lists;
  if (rules.max_age_s) out["max_age"] = *rules.max_age_s;
  if (rules.max_validity_s) out["max_validity"] = *rules.max_validity_s;
  if (rules.max_size) out["max_size"] = *rules.max_size;
  if (rules.final_after_s) out["final_after"] = *rules.final_after_s;
  return out;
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

std::string text(const SubjectKey& key) {
  switch (key.kind) {
    case ssh::KeyKind::ed25519: return "ed25519";
    case ssh::KeyKind::fido_ed25519: return "sk-ed25519";
    case ssh::KeyKind::fido_ecdsa: return "sk-ecdsa";
    case ssh::KeyKind::ecdsa: return "ecdsa-p256";
    case ssh::KeyKind::ecdsa_p384: return "ecdsa-p384";
    case ssh::KeyKind::ecdsa_p521: return "ecdsa-p521";
    case ssh::KeyKind::rsa: return "rsa-" + std::to_string(key.least_bits);
  }
  return {};
}

std::string OptionRule::text() const { return value ? name + "=" + value->text() : name; }

bool OptionRule::allows(const ssh::Option& asked, const Identity& identity) const {
  if (asked.name != name || asked.value.empty() == value.has_value()) return false;
  if (!value || value->text() == "*") return true;
  const Result<std::string> filled = value->fill(identity);
  return filled && *filled == asked.value;
}

std::string_view word(Kind kind) {
  switch (kind) {
    case Kind::ssh_user:
    case Kind::ssh_user_chosen: return "ssh-user";
    case Kind::ssh_host:
    case Kind::ssh_host_chosen: return "ssh-host";
    case Kind::file: return "file";
    case Kind::access: return "access";
    case Kind::bundle: return "bundle";
    case Kind::revocation: return "revocation";
    case Kind::krl: return "krl";
    case Kind::apt:
    case Kind::git:
    case Kind::sums:
    case Kind::rpm:
    case Kind::minisign:
    case Kind::nix: return statement::purpose(kind);
    case Kind::x509: return "x509";
    case Kind::crl: return "crl";
    case Kind::issuing_ca: return "issuing-ca";
    case Kind::x509_root:
    case Kind::openpgp_certificate: break;  // administrators ask for it, under no profile
  }
  return {};
}

std::optional<Kind> kind_of(std::string_view wanted) {
  for (const Kind kind : kinds) {
    if (word(kind) == wanted) return kind;
  }
  return std::nullopt;
}

std::size_t Profile::line_of(const std::string& key) const {
  const auto found = lines.find(key);
  return found == lines.end() ? line : found->second;
}

const Person* Contents::person(const std::string& wanted) const {
  const auto found = person_places.find(wanted);
  return found == person_places.end() ? nullptr : &persons[found->second];
}
const Group* Contents::group(const std::string& wanted) const {
  const auto found = group_places.find(wanted);
  return found == group_places.end() ? nullptr : &groups[found->second];
}
const oidc::Issuer* Contents::issuer(const std::string& wanted) const {
  return find_named(issuers, wanted);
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
              {"life", profile.life_s},
              {"limits",
               {{"hours", hours},
                {"per_profile", json_of(profile.per_profile)},
                {"per_requester", json_of(profile.per_requester)}}},
              {"name", profile.name},
              {"needs_fresh_list", profile.needs_fresh_list},
              {"requester", {{"evidence", name(profile.evidence)}, {"groups", profile.groups}}},
              {"statement", word(profile.kind)}};
  if (profile.ssh) out["ssh"] = json_of(*profile.ssh);
  if (profile.x509) out["x509"] = json_of(*profile.x509);
  if (profile.file) out["file"] = json_of(*profile.file);
  if (profile.access) out["access"] = json_of(*profile.access);
  if (profile.release) out[std::string(word(profile.kind))] = json_of(*profile.release);
  return statement::canonical(out);
}

std::string canonical_people(const Contents& contents) {
  json persons = json::array();
  for (const Person& person : contents.persons) {
    json keys = json::array();
    for (const ssh::PublicKey& key : person.keys) keys.push_back(key.fingerprint());
    json subjects = json::array();
    for (const Subject& one : person.subjects) {
      subjects.push_back({{"issuer", one.issuer}, {"subject", one.subject}});
    }
    persons.push_back({{"keys", keys}, {"name", person.name}, {"oidc", subjects}});
  }
  json groups = json::array();
  for (const Group& group : contents.groups) {
    json claims = json::array();
    for (const ClaimRule& rule : group.claims) claims.push_back(json_of(rule));
    groups.push_back({{"members", group.members}, {"name", group.name}, {"oidc", claims}});
  }
  json issuers = json::array();
  for (const oidc::Issuer& issuer : contents.issuers) {
    json algorithms = json::array();
    for (const oidc::Algorithm algorithm : issuer.algorithms) {
      algorithms.push_back(oidc::name(algorithm));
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
  }
  return statement::canonical({{"groups", groups}, {"issuers", issuers}, {"persons", persons}});
}

}  // namespace quorate::policy
