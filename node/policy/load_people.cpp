#include <algorithm>
#include <array>
#include <nlohmann/json.hpp>
#include <set>

#include "node/config/config.h"
#include "node/policy/load.h"
#include "node/policy/rules.h"
#include "platform/text/strings.h"
#include "proto/acme/order.h"
#include "proto/encoding/labelled.h"
#include "proto/encoding/layout.h"
#include "proto/ssh/key_text.h"
#include "proto/statement/statement.h"
#include "proto/wire/cards.h"

namespace quorate::policy {

using config::PersonFile;

namespace {

constexpr Longest longest_age{86'400, "1d"};
constexpr std::size_t claim_limit = 255;
// What no group chooses by.
constexpr std::array<std::string_view, 6> unchosen = {"iss", "aud", "exp", "nbf", "iat", "nonce"};

// A provider's name in this file.
Result<std::string> read_issuer_name(Section& section, const Contents& contents) {
  QUORATE_TRY(std::string name, section.text("issuer"));
  if (contents.issuer(name) == nullptr) {
    return section.expected("issuer", "the name of an [[issuer]], not `" + name + "`");
  }
  return name;
}

Status read_keys(Section& section, const std::string& file, Person& person, Contents& contents) {
  QUORATE_TRY(const std::vector<Item> lines, section.items("keys"));
  for (const Item& line : lines) {
    const Result<ssh::PublicKey> key = ssh::read_key(line.text);
    if (!key) {
      return section.expected("keys", line,
                              "OpenSSH public key lines (" + key.error().message + ")");
    }
    if (const auto conflict = claim_key(*key, {file, line.line}, person, contents))
      return section.expected("keys", line, *conflict);
  }
  return Done{};
}

Status read_subjects(Section& section, const std::string& file, Person& person,
                     Contents& contents) {
  QUORATE_TRY(std::vector<Section> entries, section.sections("oidc"));
  for (Section& entry : entries) {
    Subject subject;
    QUORATE_TRY(subject.issuer, read_issuer_name(entry, contents));
    QUORATE_TRY(subject.subject, read_claim_text(entry, "subject"));
    QUORATE_CHECK(entry.finish());
    if (const auto conflict = claim_subject(subject, {file, entry.line()}, person, contents))
      return entry.expected("subject", *conflict);
  }
  return Done{};
}

Status read_accounts(Section& section, const std::string& file, Person& person,
                     Contents& contents) {
  QUORATE_TRY(const std::vector<Item> thumbs, section.items("acme"));
  for (const Item& thumb : thumbs) {
    if (const auto conflict = claim_account(thumb.text, {file, thumb.line}, person, contents))
      return section.expected("acme", thumb, *conflict);
  }
  return Done{};
}

Status read_algorithms(Section& section, oidc::Issuer& issuer) {
  QUORATE_TRY(const std::vector<Item> names, read_list(section, "algorithms", "an algorithm"));
  for (const Item& item : names) {
    const auto algorithm = jose::algorithm_of(item.text);
    if (!algorithm) {
      return section.expected("algorithms", item,
                              "RS256, RS384, RS512, PS256, PS384, PS512, ES256, ES384, ES512 or "
                              "EdDSA, not `" +
                                  item.text + "`");
    }
    issuer.algorithms.insert(*algorithm);
  }
  return Done{};
}

// `url`, or `keys_file` with `issuer`: where the keys come from, and what `iss` must be.
Status read_source(Section& section, oidc::Issuer& issuer) {
  QUORATE_TRY(issuer.keys_file, section.text_or("keys_file", ""));
  QUORATE_TRY(issuer.ca_file, section.text_or("ca_file", ""));
  if (section.has("url") == section.has("keys_file")) {
    return section.wrong(
        "an [[issuer]] has either `url`, to fetch its keys, or `keys_file`, to pin them");
  }
  const std::string_view key = section.has("url") ? "url" : "issuer";
  QUORATE_TRY(issuer.identifier, section.text(key));
  if (const Status fits = oidc::check_issuer_url(issuer.identifier); !fits) {
    return section.expected(key, "https://HOST[:PORT][/PATH] (" + fits.error().message + ")");
  }
  if (section.has("keys_file") && issuer.keys_file.empty()) {
    return section.expected("keys_file", "the name of a file with a JWK set");
  }
  if (section.has("ca_file") && (issuer.ca_file.empty() || issuer.is_pinned())) {
    return section.expected("ca_file", "the name of a PEM file, and only together with `url`");
  }
  return Done{};
}

// How its tokens say for which request they are.
Status read_binding(Section& section, oidc::Issuer& issuer) {
  QUORATE_TRY(const std::string binding, section.text_or("binding", "nonce"));
  if (binding != "nonce" && binding != "audience") {
    return section.expected(
        "binding", "\"nonce\", or \"audience\" for jobs of CI systems, not `" + binding + "`");
  }
  const bool is_by_audience = binding == "audience";
  if (is_by_audience) issuer.binding = oidc::Binding::audience;
  if (is_by_audience && !section.has("audience")) return Done{};
  QUORATE_TRY(issuer.audience, read_claim_text(section, "audience"));
  if (is_by_audience && issuer.audience.starts_with(statement::token_audience_label)) {
    return section.expected("audience",
                            "a text that does not begin with `quorate:`: the node adds that "
                            "audience for each request by itself");
  }
  return Done{};
}

Status read_domains(Section& section, oidc::Issuer& issuer) {
  if (!section.has("email_domains")) return Done{};
  QUORATE_TRY(const std::vector<Item> domains, read_list(section, "email_domains", "a domain"));
  const auto fits = [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '-' || c == '.';
  };
  for (const Item& item : domains) {
    std::string domain = in_lower_case(item.text);
    if (domain.empty() || !std::all_of(domain.begin(), domain.end(), fits)) {
      return section.expected("email_domains", item, "domains, like \"example.com\"");
    }
    issuer.email_domains.insert(std::move(domain));
  }
  return Done{};
}

Status read_naming(Section& section, oidc::Issuer& issuer) {
  QUORATE_CHECK(read_domains(section, issuer));
  if (section.has("trusted_email_claim")) {
    QUORATE_TRY(issuer.trusted_email_claim, read_claim_text(section, "trusted_email_claim"));
    if (issuer.email_domains.empty())
      return section.expected("trusted_email_claim",
                              "`email_domains` beside it: it is trusted only there");
  }
  if (section.has("account_claim")) {
    QUORATE_TRY(issuer.account_claim, read_claim_text(section, "account_claim"));
  }
  QUORATE_TRY(const std::vector<Item> accounts, section.items("system_accounts"));
  for (const Item& account : accounts) {
    if (!encoding::is_name(account.text))
      return section.expected("system_accounts", account, encoding::name_rule);
    issuer.system_accounts.insert(account.text);
  }
  return Done{};
}

// `claims = { repository = "octo/app", ref = "refs/tags/v*" }`
Status read_patterns(Section& section, ClaimRule& rule) {
  QUORATE_TRY(Section claims, section.section("claims"));
  for (const std::string& claim : claims.keys()) {
    if (std::find(unchosen.begin(), unchosen.end(), claim) != unchosen.end()) {
      return claims.expected(
          claim,
          "another claim: the node already checks this one against the [[issuer]] or the request");
    }
    QUORATE_TRY(std::string value, read_claim_text(claims, claim));
    rule.tests.push_back({claim, std::move(value), ClaimTest::Match::as_pattern});
  }
  if (rule.tests.empty()) {
    return section.expected("claims",
                            "at least one claim with its value, as in { ref = "
                            "\"refs/tags/v*\" }");
  }
  return Done{};
}

// Either `claims`, or the one `claim` with its exact `value`.
Status read_claims(Section& section, ClaimRule& rule) {
  if (section.has("claims")) return read_patterns(section, rule);
  QUORATE_TRY(std::string claim, read_claim_text(section, "claim"));
  QUORATE_TRY(std::string value, read_claim_text(section, "value"));
  if (value == "*") return section.expected("value", "an exact text; for a pattern, use `claims`");
  rule.tests.push_back({std::move(claim), std::move(value), ClaimTest::Match::exactly});
  return Done{};
}

Status read_members(Section& section, const std::string& file, Group& group, Contents& contents) {
  QUORATE_TRY(const std::vector<Item> written, section.items("members"));
  if (written.empty()) return Done{};
  QUORATE_TRY(const std::vector<Item> members, read_list(section, "members", "one person"));
  for (const Item& member : members) {
    if (contents.person(member.text) != nullptr) {
      group.members.push_back(member.text);
      group.member_set.insert(member.text);
    } else if (contents.has_people_folder && wire::is_person_name(member.text)) {
      contents.warnings.push_back(Location{file, member.line}.text() + ": the group " + group.name +
                                  " names " + member.text +
                                  ", whom no file defines: remove the name, or whoever is admitted "
                                  "under it will be a member");
    } else {
      return section.expected("members", member,
                              "names of [[person]] sections, not `" + member.text + "`");
    }
  }
  return Done{};
}

Unexpected<Error> expected_at(const PersonFile& file, std::size_t line, const std::string& key,
                              const std::string& expectation) {
  return fail(Code::configuration,
              file.location_of(line) + ": `" + key + "`: expected " + expectation);
}

Status add_identifiers(const PersonFile& file, Person& person, Contents& contents) {
  for (const PersonFile::Key& key : file.keys) {
    if (const auto conflict = claim_key(key.key, {file.file, key.line}, person, contents))
      return expected_at(file, key.line, "keys", *conflict);
  }
  for (const PersonFile::Subject& subject : file.subjects) {
    if (contents.issuer(subject.issuer) == nullptr) {
      return expected_at(file, subject.line, "issuer",
                         "the name of an [[issuer]], not `" + printable(subject.issuer) + "`");
    }
    if (const auto conflict = claim_subject({subject.issuer, subject.subject},
                                            {file.file, subject.line}, person, contents))
      return expected_at(file, subject.line, "subject", *conflict);
  }
  for (const PersonFile::LocatedText& thumb : file.accounts) {
    if (const auto conflict = claim_account(thumb.text, {file.file, thumb.line}, person, contents))
      return expected_at(file, thumb.line, "acme", *conflict);
  }
  return Done{};
}

// Null if `key` is new; it is then noted as standing at `location`.
const Location* earlier_location(const std::string& key, const Location& location,
                                 Contents& contents) {
  const auto [found, is_new] = contents.section_locations.emplace(key, location);
  return is_new ? nullptr : &found->second;
}

std::string taken_by(const std::string& noun, const std::string& which, const std::string& owner,
                     const Location& first, const Location& second) {
  if (first.file == second.file)
    return "each " + noun + " only once in this file: " + which + " belongs to " + owner +
           " already";
  return "each " + noun + " only once: " + which + " belongs to " + owner + " in " + first.text();
}

constexpr std::size_t max_scopes = 16;
constexpr std::size_t scope_limit = 255;

// RFC 6749 section 3.3.
bool is_scope(const std::string& text) {
  return !text.empty() && text.size() <= scope_limit && is_printable(text) &&
         text.find_first_of(" \"\\") == std::string::npos;
}

Status read_scopes(Section& section, LoginRule& login) {
  QUORATE_TRY(const std::vector<Item> items, section.items("scopes"));
  for (const Item& item : items) {
    if (!is_scope(item.text))
      return section.expected("scopes", item,
                              "one scope in each item, as in [\"email\", \"groups\"]");
    if (item.text != "openid") login.scopes.insert(item.text);
  }
  if (login.scopes.size() > max_scopes)
    return section.expected("scopes", "at most " + std::to_string(max_scopes) + " scopes");
  return Done{};
}

bool takes_tokens_of(const Profile& profile, const std::string& issuer, const Contents& contents) {
  const auto is_known = [&](const std::string& member) {
    return contents.person(member)->is_known_to(issuer);
  };
  return std::ranges::any_of(profile.groups, [&](const std::string& name) {
    const Group& group = *contents.group(name);
    return std::ranges::count(group.claims, issuer, &ClaimRule::issuer) > 0 ||
           std::ranges::any_of(group.members, is_known);
  });
}

wire::Login offer_of(const LoginRule& login, const oidc::Issuer& issuer, const Profile& profile) {
  const nlohmann::json ssh = profile.rules->to_json();
  wire::Login offer{issuer.identifier,
                    issuer.audience,
                    {login.scopes.begin(), login.scopes.end()},
                    profile.root,
                    profile.name,
                    ssh.at("principals").at(0).get<std::string>(),
                    ssh.at("key_id").is_null() ? "" : ssh.at("key_id").get<std::string>(),
                    ssh.at("max_validity").get<std::uint64_t>(),
                    ssh.at("extensions").get<std::vector<std::string>>(),
                    issuer.trusted_email_claim,
                    issuer.account_claim};
  // These allow any value, and so name none that a login could ask for.
  std::erase_if(offer.extensions,
                [](const std::string& extension) { return extension.ends_with("=*"); });
  std::ranges::sort(offer.extensions);
  return offer;
}

}  // namespace

Result<std::string> read_name(Section& section, std::string_view key) {
  return section.text(key, encoding::is_name, encoding::name_rule);
}

Result<std::string> read_new_name(Section& section, const std::string& file,
                                  const std::string& noun, Contents& contents) {
  QUORATE_TRY(std::string name,
              noun == "person" ? config::read_person_name(section) : read_name(section, "name"));
  if (const auto conflict = claim_name(noun, name, {file, section.line_of("name")}, contents))
    return section.expected("name", *conflict);
  return name;
}

Result<std::vector<Item>> read_list(Section& section, std::string_view key,
                                    std::string_view expectation) {
  QUORATE_TRY(std::vector<Item> items, section.items(key));
  if (items.empty()) return section.expected(key, "at least " + std::string(expectation));
  std::set<std::string_view> seen;
  for (const Item& item : items) {
    if (!seen.insert(item.text).second) {
      return section.expected(key, item, "each item only once; `" + item.text + "` is there twice");
    }
  }
  return items;
}

Result<std::uint64_t> read_duration(Section& section, std::string_view key,
                                    const Longest& longest) {
  QUORATE_TRY(const std::uint64_t seconds, section.duration_s(key));
  if (seconds > longest.seconds) {
    return section.expected(key, "at most " + std::string(longest.description));
  }
  return seconds;
}

Status read_issuer(Section& section, const std::string& file, Contents& contents) {
  oidc::Issuer issuer;
  QUORATE_TRY(issuer.name, read_new_name(section, file, "issuer", contents));
  QUORATE_CHECK(read_source(section, issuer));
  QUORATE_CHECK(read_binding(section, issuer));
  for (const oidc::Issuer& other : contents.issuers) {
    if (other.identifier != issuer.identifier || other.binding != issuer.binding) continue;
    const Location& first = contents.section_locations.at("issuer " + other.name);
    return section.expected(section.has("url") ? "url" : "issuer",
                            "a provider that no other [[issuer]] names; `" + other.name +
                                "` already names it" +
                                (first.file == file ? "" : " in " + first.text()));
  }
  QUORATE_CHECK(read_algorithms(section, issuer));
  if (section.has("max_age")) {
    QUORATE_TRY(issuer.max_age_s, read_duration(section, "max_age", longest_age));
  }
  QUORATE_CHECK(read_naming(section, issuer));
  QUORATE_CHECK(read_login(section, file, issuer, contents));
  QUORATE_CHECK(section.finish());
  contents.issuers.push_back(std::move(issuer));
  return Done{};
}

Status read_person(Section& section, const std::string& file, Contents& contents) {
  Person person;
  QUORATE_TRY(person.name, read_new_name(section, file, "person", contents));
  person.own_account = person.name;
  QUORATE_CHECK(read_keys(section, file, person, contents));
  QUORATE_CHECK(read_subjects(section, file, person, contents));
  QUORATE_CHECK(read_accounts(section, file, person, contents));
  if (person.keys.empty() && person.subjects.empty() && person.accounts.empty()) {
    return section.expected(
        "keys", "at least one key, or `oidc` with at least one subject, or `acme` with an account");
  }
  QUORATE_CHECK(section.finish());
  contents.person_indexes.emplace(person.name, contents.persons.size());
  contents.persons.push_back(std::move(person));
  return Done{};
}

Status read_group(Section& section, const std::string& file, Contents& contents) {
  Group group;
  QUORATE_TRY(group.name, read_new_name(section, file, "group", contents));
  QUORATE_CHECK(read_members(section, file, group, contents));
  QUORATE_TRY(std::vector<Section> claims, section.sections("oidc"));
  for (Section& entry : claims) {
    ClaimRule rule;
    QUORATE_TRY(rule.issuer, read_issuer_name(entry, contents));
    QUORATE_CHECK(read_claims(entry, rule));
    QUORATE_CHECK(entry.finish());
    group.claims.push_back(std::move(rule));
  }
  QUORATE_CHECK(section.finish());
  contents.group_indexes.emplace(group.name, contents.groups.size());
  contents.groups.push_back(std::move(group));
  return Done{};
}

// The persons of people.d, and the rule that holds across all files: one owner for each name, key,
// subject and account.

std::optional<std::string> claim_name(const std::string& noun, const std::string& name,
                                      const Location& location, Contents& contents) {
  const Location* first = earlier_location(noun + " " + name, location, contents);
  if (first == nullptr) return std::nullopt;
  return "a name that no other " + noun + " has" +
         (first->file == location.file ? "" : ": " + name + " is in " + first->text() + " too");
}

std::optional<std::string> claim_key(const ssh::PublicKey& key, const Location& location,
                                     Person& person, Contents& contents) {
  const std::string fingerprint = key.fingerprint();
  if (const Location* first = earlier_location("key " + fingerprint, location, contents))
    return taken_by("key", fingerprint, contents.keys.at(key), *first, location);
  contents.keys.emplace(key, person.name);
  contents.owners.emplace(fingerprint, person.name);
  person.keys.push_back(key);
  return std::nullopt;
}

std::optional<std::string> claim_subject(const Subject& subject, const Location& location,
                                         Person& person, Contents& contents) {
  const std::string name = subject.issuer + ":" + subject.subject;
  if (const Location* first = earlier_location("subject " + name, location, contents))
    return taken_by("subject", "this one", contents.owners.at(name), *first, location);
  contents.owners.emplace(name, person.name);
  person.subjects.push_back(subject);
  return std::nullopt;
}

std::optional<std::string> claim_account(const std::string& thumb, const Location& location,
                                         Person& person, Contents& contents) {
  if (!acme::account_of_thumb(thumb))
    return "thumbprints of account keys, as `quorate acme account` prints them";
  const std::string name = std::string(acme::requester_prefix) + thumb;
  if (const Location* first = earlier_location("account " + thumb, location, contents))
    return taken_by("account", "this one", contents.owners.at(name), *first, location);
  contents.owners.emplace(name, person.name);
  person.accounts.push_back(thumb);
  return std::nullopt;
}

Status add_person(const PersonFile& file, Contents& contents) {
  if (const auto conflict = claim_name("person", file.name, {file.file, file.line}, contents))
    return expected_at(file, file.line, "name",
                       *conflict + "; keep the person in one of the two files");
  Person person{file.name, {}, {}, {}, file.own_account.value_or(file.name)};
  QUORATE_CHECK(add_identifiers(file, person, contents));
  contents.person_indexes.emplace(person.name, contents.persons.size());
  contents.persons.push_back(std::move(person));
  return Done{};
}

Status join_groups(const PersonFile& file, Contents& contents) {
  for (const PersonFile::LocatedText& name : file.groups) {
    const auto found = contents.group_indexes.find(name.text);
    if (found == contents.group_indexes.end()) {
      settings::NameList known;
      for (const Group& group : contents.groups) known.emplace_back(group.name);
      return expected_at(file, name.line, "groups",
                         "names of [[group]] sections, not `" + printable(name.text) + "`" +
                             settings::did_you_mean(name.text, known));
    }
    Group& group = contents.groups[found->second];
    if (group.member_set.insert(file.name).second) group.members.push_back(file.name);
  }
  return Done{};
}

ledger::Hash hash_of_files(std::string_view text, const DropIns& drop_ins,
                           const Contents& contents) {
  encoding::Writer out;
  out.blob(bytes_of(text)).u32(static_cast<std::uint32_t>(drop_ins.policies.size()));
  for (const Source& source : drop_ins.policies) out.blob(bytes_of(source.text));
  // All that people.d adds to a policy is in there.
  out.blob(bytes_of(contents.people_json));
  return encoding::hash("policy-files", out.bytes());
}

Result<std::string> read_claim_text(Section& section, std::string_view key) {
  QUORATE_TRY(std::string text, section.text(key));
  if (text.empty() || text.size() > claim_limit || !is_printable(text)) {
    return section.expected(key, "1 to 255 printable ASCII characters");
  }
  return text;
}

// `login` and `guests` of an [[issuer]]: what `quorate login` may ask for.

Status read_login(Section& section, const std::string& file, const oidc::Issuer& issuer,
                  Contents& contents) {
  QUORATE_TRY(const std::optional<bool> guests, section.truth_if_present("guests"));
  LoginRule login;
  login.admits_guests = guests.value_or(false);
  if (!section.has("login")) {
    if (!login.admits_guests) return Done{};
    return section.expected(
        "guests", "`login = { profile = \"...\" }` beside it: guests come only to log in");
  }
  if (issuer.binding != oidc::Binding::nonce) {
    return section.expected("login",
                            "no such key beside `binding = \"audience\"`: people log in with the "
                            "binding \"nonce\"");
  }
  if (contents.login_rules.size() == wire::max_logins) {
    return section.expected(
        "login", "at most " + std::to_string(wire::max_logins) + " issuers with a login");
  }
  QUORATE_TRY(Section inner, section.section("login"));
  QUORATE_TRY(login.profile, read_name(inner, "profile"));
  login.location = {file, inner.line_of("profile")};
  QUORATE_CHECK(read_scopes(inner, login));
  QUORATE_CHECK(inner.finish());
  contents.login_rules.emplace(issuer.name, std::move(login));
  return Done{};
}

Status check_login(const LoginRule& login, const Contents& contents) {
  const auto profile = std::ranges::find(contents.profiles, login.profile, &Profile::name);
  const std::string expected = login.location.text() + ": `profile`: expected ";
  if (profile == contents.profiles.end()) {
    return fail(Code::configuration,
                expected + "the name of a [[profile]], not `" + login.profile + "`");
  }
  if (profile->kind != statement::Kind::ssh_user || profile->evidence != Evidence::oidc) {
    return fail(Code::configuration,
                expected + "a profile of the statement `ssh-user` with the evidence `oidc`; " +
                    profile->name + " has `" + std::string(statement_keyword(profile->kind)) +
                    "` and `" + std::string(name(profile->evidence)) + "`");
  }
  if (profile->client) {
    return fail(Code::configuration,
                expected + "a profile without `client`: logins use the issuer's `audience`");
  }
  return Done{};
}

Status settle_logins(Contents& contents) {
  contents.logins.clear();
  for (const auto& [issuer, login] : contents.login_rules) {
    QUORATE_CHECK(check_login(login, contents));
    const auto profile = std::ranges::find(contents.profiles, login.profile, &Profile::name);
    if (!takes_tokens_of(*profile, issuer, contents)) {
      contents.warnings.push_back("nobody can log in with " + issuer +
                                  " yet: no group of profile " + profile->name +
                                  " has a claim or a subject of that issuer");
    }
    contents.logins.push_back(offer_of(login, *contents.issuer(issuer), *profile));
  }
  std::ranges::sort(contents.logins, {}, &wire::Login::issuer);
  return Done{};
}

}  // namespace quorate::policy
