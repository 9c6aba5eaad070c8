#include <algorithm>
#include <array>
#include <map>

#include "node/policy/acme_rules.h"
#include "node/policy/load.h"
#include "node/policy/rules.h"
#include "platform/text/calendar.h"
#include "proto/statement/kinds.h"
#include "proto/statement/release.h"
#include "proto/statement/request.h"

namespace quorate::policy {

using statement::Kind;

namespace {

constexpr Longest max_lifetime{statement::max_request_lifetime_s, "7d"};
constexpr Longest longest_approval{statement::longest_approval_s, "7d"};
// A node keeps each, or builds a CRL of each, and one may have 768 KiB.
constexpr Rate usual_rate_of_texts{100, 86'400};
constexpr Rate usual_rate_of_orders{5000, 86'400};
// One place of a request's evidence is the requester's.
constexpr std::int64_t max_approvals = statement::evidence_limit - 1;

constexpr std::array<Evidence, 5> all_evidence = {Evidence::key, Evidence::key_touch,
                                                  Evidence::key_verified, Evidence::oidc,
                                                  Evidence::key_and_oidc};

Result<Evidence> read_evidence(Section& section) {
  QUORATE_TRY(const std::string text, section.text_or("evidence", name(Evidence::key)));
  for (const Evidence evidence : all_evidence) {
    if (name(evidence) == text) return evidence;
  }
  return section.expected_keyword("evidence", text,
                                  {"key", "key-touch", "key-verified", "oidc", "key+oidc"});
}

Result<std::vector<std::string>> read_groups(Section& section, const Contents& contents) {
  QUORATE_TRY(const std::vector<Item> items, read_list(section, "groups", "one group"));
  std::vector<std::string> groups;
  for (const Item& item : items) {
    if (contents.group(item.text) == nullptr) {
      return section.expected("groups", item,
                              "names of [[group]] sections, not `" + item.text + "`");
    }
    groups.push_back(item.text);
  }
  return groups;
}

Status read_client(Section& requester, Profile& profile, Contents& contents) {
  if (!takes_token(profile.evidence))
    return requester.expected("client", "`evidence = \"oidc\"` or \"key+oidc\" beside it");
  QUORATE_TRY(Section section, requester.section("client"));
  OAuthClient& client = profile.client.emplace();
  QUORATE_TRY(client.url, section.text("url"));
  QUORATE_TRY(client.id, read_claim_text(section, "id"));
  bool has_issuer = false;
  // An issuer of jobs may have the same URL, and must not take this client's tokens either.
  for (oidc::Issuer& issuer : contents.issuers) {
    if (issuer.identifier != client.url) continue;
    if (issuer.audience == client.id) {
      return section.expected("id", "a client of its own: `" + client.id +
                                        "` is the `audience` of issuer " + issuer.name);
    }
    issuer.named_clients.insert(client.id);
    has_issuer |= issuer.binding == oidc::Binding::nonce;
  }
  if (!has_issuer) return section.expected("url", "exactly the URL of an [[issuer]] of people");
  return section.finish();
}

Status read_requester(Section& file, Profile& profile, Contents& contents) {
  if (profile.acme && profile.acme->accounts != AcmeRules::Accounts::listed) {
    if (!file.has("requester")) return Done{};
    return file.expected("requester", "none, or `accounts = \"listed\"` in [profile.acme]");
  }
  if (!file.has("requester")) {
    return file.expected("requester", "who may ask, as in { groups = [\"engineers\"] }");
  }
  QUORATE_TRY(Section section, file.section("requester"));
  QUORATE_TRY(profile.groups, read_groups(section, contents));
  if (profile.acme && section.has("evidence"))
    return section.expected("evidence", "none beside [profile.acme]: the account's key signs");
  QUORATE_TRY(profile.evidence, read_evidence(section));
  if (section.has("client")) QUORATE_CHECK(read_client(section, profile, contents));
  return section.finish();
}

Status read_approval(Section& section, Profile& profile, const Contents& contents) {
  ApprovalRule rule{};
  rule.line = section.line();
  QUORATE_TRY(rule.count, section.integer<std::uint64_t>("count", 1, max_approvals));
  QUORATE_TRY(rule.groups, read_groups(section, contents));
  rule.within_s = longest_approval.seconds;
  if (section.has("within")) {
    QUORATE_TRY(rule.within_s, read_duration(section, "within", longest_approval));
  }
  QUORATE_TRY(rule.evidence, read_evidence(section));
  if (takes_token(rule.evidence)) {
    return section.expected("evidence",
                            "key, key-touch or key-verified: an approval is signed by a key");
  }
  profile.approvals.push_back(std::move(rule));
  return section.finish();
}

Status read_rules(Section& file, Profile& profile) {
  const std::string statement(statement_keyword(profile.kind));
  for (const RuleSection& rules : rule_sections()) {
    if (!rules.kinds.contains(profile.kind)) {
      if (file.has(rules.name)) {
        return file.expected(rules.name,
                             "no such section in a profile of the statement `" + statement + "`");
      }
      continue;
    }
    if (rules.is_optional && !file.has(rules.name)) continue;
    profile.section = rules.name;
    if (!file.has(rules.name)) {
      return file.wrong("a profile of the statement `" + statement + "` needs a section [profile." +
                        profile.section + "]");
    }
    QUORATE_TRY(Section section, file.section(rules.name));
    profile.lines.emplace(rules.name, section.line());
    note_lines(section, profile.section + ".", rules.keys, profile);
    QUORATE_TRY(profile.rules, rules.read(section, profile));
  }
  return Done{};
}

// A root has one purpose, and a statement's kind needs one.
Status check_root(const Section& section, const Profile& profile, const Contents& contents) {
  for (const Profile& other : contents.profiles) {
    if (other.root != profile.root ||
        statement::purpose(other.kind) == statement::purpose(profile.kind)) {
      continue;
    }
    return section.expected(
        "root", "another root: `" + profile.root + "` has the purpose " +
                    std::string(statement::purpose(other.kind)) + " because of the profile " +
                    other.name + ", and `" + std::string(statement_keyword(profile.kind)) +
                    "` needs the purpose " + std::string(statement::purpose(profile.kind)));
  }
  return Done{};
}

Status read_head(Section& section, Profile& profile, Contents& contents) {
  QUORATE_TRY(profile.name, read_new_name(section, profile.file, "profile", contents));
  QUORATE_TRY(profile.root, read_name(section, "root"));
  QUORATE_TRY(const std::string kind, section.text("statement"));
  const auto* known = std::ranges::find(statement::kinds, kind, &statement::KindInfo::name);
  if (kind.empty() || known == statement::kinds.end())
    return section.expected_keyword("statement", kind, kind_names());
  profile.kind = known->kind;
  QUORATE_CHECK(check_root(section, profile, contents));
  profile.ttl_s = max_lifetime.seconds;
  if (section.has("life")) {
    QUORATE_TRY(profile.ttl_s, read_duration(section, "life", max_lifetime));
  }
  QUORATE_TRY(profile.needs_fresh_list,
              section.truth_or("needs_fresh_list", profile.kind == Kind::access));
  return Done{};
}

Status read_limits(Section& section, Profile& profile) {
  QUORATE_TRY(profile.per_requester, read_rate(section, "per_requester"));
  QUORATE_TRY(profile.per_profile, read_rate(section, "per_profile"));
  if (section.has("hours")) {
    QUORATE_TRY(const std::vector<Item> items, read_list(section, "hours", "one window"));
    for (const Item& item : items) {
      const Result<WeeklyHours> hours = WeeklyHours::parse(item.text);
      if (!hours) return section.expected("hours", item, hours.error().message);
      profile.hours.push_back(*hours);
    }
  }
  return section.finish();
}

// Null at the end of a chain.
const wire::Successor* successor_of(const std::string& root, const Contents& contents) {
  const auto found = std::ranges::find(contents.successors, root, &wire::Successor::root);
  return found == contents.successors.end() ? nullptr : &*found;
}

Result<std::uint64_t> read_renewals_from(Section& section) {
  if (!section.has("renewals_from")) return std::uint64_t{0};
  std::string text = section.text("renewals_from").value_or("");
  if (text.size() == std::string_view("2027-01-31").size()) text += "T00:00:00Z";
  const std::uint64_t seconds = text::from_rfc3339(text).value_or(0);
  if (seconds != 0) return seconds;
  return section.expected(
      "renewals_from", "a date or time in quotes, like \"2027-01-31\" or \"2027-01-31T12:00:00Z\"");
}

}  // namespace

void note_lines(const Section& section, const std::string& prefix, const settings::NameList& keys,
                Profile& profile) {
  for (const std::string_view key : keys) {
    if (section.has(key)) profile.lines.emplace(prefix + std::string(key), section.line_of(key));
  }
}

Result<std::optional<Rate>> read_rate(Section& section, std::string_view key) {
  if (!section.has(key)) return std::optional<Rate>();
  QUORATE_TRY(const settings::Rate rate, section.rate(key));
  if (rate.count > Rate::max_count || rate.seconds > Rate::longest_s) {
    return section.expected(key, "at most 1000000 in at most 31d");
  }
  return std::optional<Rate>(Rate{rate.count, rate.seconds});
}

Result<Template> parse_template(Section& section, std::string_view key, const Item& item) {
  if (item.text == "*") {
    return section.expected(key, item, "an exact text; `*` is not a wildcard here");
  }
  const std::optional<Template> parsed = Template::parse(item.text);
  if (item.text.empty() || !is_printable(item.text) || !parsed) {
    return section.expected(
        key, item,
        "a printable text, with no placeholders other than {person}, {account}, {oidc.sub}, "
        "{oidc.account}, {oidc.email} and {oidc.email.local}" +
            (is_printable(item.text) ? ", not `" + item.text + "`" : ""));
  }
  return *parsed;
}

Result<std::optional<Template>> read_template(Section& section, std::string_view key) {
  QUORATE_TRY(const std::optional<std::string> text, section.text_if_present(key));
  if (!text) return std::optional<Template>();
  QUORATE_TRY(Template parsed, parse_template(section, key, {*text, section.line_of(key)}));
  return std::optional<Template>(std::move(parsed));
}

Status read_profile(Section& section, const std::string& file, Contents& contents) {
  Profile profile{};
  profile.file = file;
  profile.line = section.line();
  QUORATE_CHECK(read_head(section, profile, contents));
  QUORATE_CHECK(read_acme(section, profile));
  QUORATE_CHECK(read_requester(section, profile, contents));
  note_lines(section, "", {"name", "root", "statement", "life", "needs_fresh_list", "requester"},
             profile);
  QUORATE_CHECK(read_rules(section, profile));
  QUORATE_TRY(std::vector<Section> approvals, section.sections("approval"));
  for (Section& approval : approvals) QUORATE_CHECK(read_approval(approval, profile, contents));
  if (section.has("limits")) {
    QUORATE_TRY(Section limits, section.section("limits"));
    note_lines(limits, "limits.", {"per_requester", "per_profile", "hours"}, profile);
    QUORATE_CHECK(read_limits(limits, profile));
  }
  const bool is_bulky = has_lines(profile.kind) || profile.kind == Kind::crl;
  if (is_bulky && !profile.per_requester) profile.per_requester = usual_rate_of_texts;
  if (profile.rules && !profile.per_requester)
    profile.per_requester = profile.rules->default_rate();
  if (profile.acme && !profile.per_profile) profile.per_profile = usual_rate_of_orders;
  if (profile.acme) QUORATE_CHECK(check_fits_acme(section, profile));
  QUORATE_CHECK(section.finish());
  if (profile.kind == Kind::issuing_ca && profile.approvals.empty()) {
    return section.wrong(
        "a profile of the statement `issuing-ca` needs a [[profile.approval]]: such a CA can issue "
        "certificates without the quorum");
  }
  QUORATE_CHECK(check_sound(section, profile, contents));
  profile.hash = ledger::profile_hash(bytes_of(canonical_json(profile)));
  contents.profiles.push_back(std::move(profile));
  return Done{};
}

// [[successor]]: one root replaces another, and the old root's profiles judge for both.

Status read_successor(Section& section, const std::string& file, Contents& contents) {
  wire::Successor successor{};
  QUORATE_TRY(successor.root, read_name(section, "root"));
  QUORATE_TRY(successor.by, read_name(section, "by"));
  QUORATE_TRY(successor.renewals_from, read_renewals_from(section));
  QUORATE_CHECK(section.finish());
  const auto [first, is_new] = contents.section_locations.emplace("successor " + successor.root,
                                                                  Location{file, section.line()});
  if (!is_new) {
    return section.expected("root", "one successor for each root: " + successor.root +
                                        " has one in " + first->second.text());
  }
  if (contents.successors.size() == wire::max_successors) {
    return section.wrong("a policy has at most " + std::to_string(wire::max_successors) +
                         " [[successor]] sections");
  }
  std::string chain = successor.root + " -> " + successor.by;
  for (std::string last = successor.by; last != successor.root;) {
    const wire::Successor* next = successor_of(last, contents);
    if (next == nullptr) {
      contents.successors.push_back(std::move(successor));
      return Done{};
    }
    last = next->by;
    chain += " -> " + last;
  }
  return section.expected("by", "a newer root, not a cycle: " + chain);
}

Status settle_successors(Contents& contents) {
  std::ranges::sort(contents.successors, {}, &wire::Successor::root);
  std::map<std::string, const Profile*> first_of;  // a profile that judges for each root
  for (const Profile& profile : contents.profiles) first_of.emplace(profile.root, &profile);
  for (Profile& profile : contents.profiles) {
    profile.later_roots.clear();
    for (const wire::Successor* step = successor_of(profile.root, contents); step != nullptr;
         step = successor_of(step->by, contents)) {
      profile.later_roots.push_back(step->by);
      const Profile& other = *first_of.emplace(step->by, &profile).first->second;
      if (statement::purpose(other.kind) == statement::purpose(profile.kind)) continue;
      return fail(Code::configuration,
                  contents.section_locations.at("successor " + step->root).text() +
                      ": `by`: expected a root of the purpose " +
                      std::string(statement::purpose(profile.kind)) + ": `" + step->by +
                      "` has the purpose " + std::string(statement::purpose(other.kind)) +
                      " because of the profile " + other.name);
    }
  }
  // The old root's profiles may have been moved to the new one, while clients still follow.
  for (const wire::Successor& successor : contents.successors) {
    bool has_profile = first_of.contains(successor.root);
    for (const wire::Successor* step = &successor; step != nullptr && !has_profile;
         step = successor_of(step->by, contents)) {
      has_profile = first_of.contains(step->by);
    }
    if (has_profile) continue;
    return fail(Code::configuration,
                contents.section_locations.at("successor " + successor.root).text() +
                    ": `root`: expected a root that a profile names, not `" + successor.root + "`");
  }
  return Done{};
}

}  // namespace quorate::policy
