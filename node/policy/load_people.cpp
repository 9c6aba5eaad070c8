#include <algorithm>
#include <array>
#include <set>

#include "node/config/config.h"
#include "node/policy/load.h"
#include "platform/text/lower_case.h"
#include "proto/encoding/reader.h"
#include "proto/ssh/key_text.h"
#include "proto/statement/to_be_signed.h"
#include "proto/wire/person_card.h"

namespace quorate::policy {

namespace {

constexpr std::string_view name_rule = "1 to 63 of a-z, 0-9 and -, not beginning with -";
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

Result<std::string> read_claim_text(Section& section, std::string_view key) {
  QUORATE_TRY(std::string text, section.text(key));
  if (text.empty() || text.size() > claim_limit || !is_printable(text)) {
    return section.expected(key, "1 to 255 printable ASCII characters");
  }
  return text;
}

Status read_keys(Section& section, const std::string& file, Person& person, Contents& contents) {
  QUORATE_TRY(const std::vector<Item> lines, section.items("keys"));
  for (const Item& line : lines) {
    const Result<ssh::PublicKey> key = ssh::read_key(line.text);
    if (!key) {
      return section.expected("keys", line,
                              "OpenSSH public key lines (" + key.error().message + ")");
    }
    if (const auto taken = claim_key(*key, {file, line.line}, person, contents))
      return section.expected("keys", line, *taken);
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
    if (const auto taken = claim_subject(subject, {file, entry.line()}, person, contents))
      return entry.expected("subject", *taken);
  }
  return Done{};
}

Status read_accounts(Section& section, const std::string& file, Person& person,
                     Contents& contents) {
  QUORATE_TRY(const std::vector<Item> thumbs, section.items("acme"));
  for (const Item& thumb : thumbs) {
    if (const auto taken = claim_account(thumb.text, {file, thumb.line}, person, contents))
      return section.expected("acme", thumb, *taken);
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
  QUORATE_TRY(const std::string word, section.text_or("binding", "nonce"));
  if (word != "nonce" && word != "audience") {
    return section.expected(
        "binding", "\"nonce\", or \"audience\" for jobs of CI systems, not `" + word + "`");
  }
  const bool is_by_audience = word == "audience";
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
    if (!layout::is_name(account.text))
      return section.expected("system_accounts", account, name_rule);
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
    } else if (contents.has_people_folder && card::is_person_name(member.text)) {
      contents.warnings.push_back(Place{file, member.line}.text() + ": the group " + group.name +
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

}  // namespace

Result<std::string> read_name(Section& section, std::string_view key) {
  QUORATE_TRY(std::string name, section.text(key));
  if (!layout::is_name(name)) return section.expected(key, name_rule);
  return name;
}

Result<std::string> read_new_name(Section& section, const std::string& file,
                                  const std::string& what, Contents& contents) {
  QUORATE_TRY(std::string name,
              what == "person" ? config::read_person_name(section) : read_name(section, "name"));
  if (const auto taken = claim_name(what, name, {file, section.line_of("name")}, contents))
    return section.expected("name", *taken);
  return name;
}

Result<std::vector<Item>> read_list(Section& section, std::string_view key, std::string_view what) {
  QUORATE_TRY(std::vector<Item> items, section.items(key));
  if (items.empty()) return section.expected(key, "at least " + std::string(what));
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
    return section.expected(key, "at most " + std::string(longest.words));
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
    const Place& first = contents.places.at("issuer " + other.name);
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
  QUORATE_CHECK(read_keys(section, file, person, contents));
  QUORATE_CHECK(read_subjects(section, file, person, contents));
  QUORATE_CHECK(read_accounts(section, file, person, contents));
  if (person.keys.empty() && person.subjects.empty() && person.accounts.empty()) {
    return section.expected(
        "keys", "at least one key, or `oidc` with at least one subject, or `acme` with an account");
  }
  QUORATE_CHECK(section.finish());
  contents.person_places.emplace(person.name, contents.persons.size());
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
  contents.group_places.emplace(group.name, contents.groups.size());
  contents.groups.push_back(std::move(group));
  return Done{};
}

}  // namespace quorate::policy
