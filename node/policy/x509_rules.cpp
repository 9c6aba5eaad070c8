#include "node/policy/x509_rules.h"

#include <algorithm>

#include <nlohmann/json.hpp>

#include "node/policy/sections.h"
#include "platform/text/utf8.h"
#include "proto/ssh/network.h"
#include "proto/statement/x509.h"

namespace quorate::policy {

using nlohmann::json;

namespace {

// With room below x509::longest_leaf_validity_s for a start that is backdated.
constexpr Longest longest_for_leaves{3'650 * x509::day_s, "3650d"};

bool is_name_of_type(std::string_view text, x509::NameType type) {
  const Result<x509::Name> name = x509::parse_name(text);
  return name && name->type == type;
}

bool is_host_entry(std::string_view text) {
  return text == "*" || x509::is_host(below_stars(text), x509::Underscores::yes);
}

bool is_uri_entry(std::string_view text) {
  std::string example(text);
  std::ranges::replace(example, '*', 'a');
  return is_name_of_type("URI:" + example, x509::NameType::uri);
}

// Stars and places stand in the path alone: a star in the host would reach into other domains.
bool has_fixed_authority(std::string_view entry) {
  const std::size_t open = entry.find_first_of("*{");
  if (open == std::string_view::npos) return true;
  const std::size_t colon = entry.find(':');
  if (colon > open) return false;
  return (entry[colon + 1] == '/' ? entry.find('/', colon + 3) : entry.find(':', colon + 1)) < open;
}

bool is_value(std::string_view text) {
  return check_form(x509::Attribute{x509::AttributeType::common_name, std::string(text)})
      .has_value();
}

struct NameForm {
  bool (*fits)(std::string_view text);
  std::string_view words;
};
constexpr NameForm host_form{is_host_entry,
                             "hosts in lower case and punycode, as in db.corp.example, "
                             "*.corp.example for one label, or **.corp.example for any depth"};
constexpr NameForm domain_form{
    [](std::string_view text) { return x509::is_host(text); },
    "hosts in lower case and without `*.`: each includes its subdomains"};
constexpr NameForm mailbox_form{
    [](std::string_view text) { return is_name_of_type(text, x509::NameType::mailbox); },
    "exact mailboxes, as in {person}@corp.example"};
constexpr NameForm uri_form{is_uri_entry,
                            "URIs with stars and placeholders in the path alone, as in "
                            "spiffe://corp.example/ns/*/sa/{person}"};
constexpr NameForm upn_form{[](std::string_view text) {
                              return is_name_of_type("UPN:" + std::string(text),
                                                     x509::NameType::upn);
                            },
                            "exact UPNs, as in {person}@corp.example"};
constexpr NameForm attribute_form{is_value,
                                  "1 to 64 visible characters, with single blanks between words, "
                                  "and without `=` and `\\`"};

// What does not fit with the plainest evidence fits nobody.
std::string filled_plainly(const Template& rule) {
  Identity plainest;
  plainest.person = plainest.subject.text = plainest.email_local.text = plainest.account.text =
      std::string(1, 'a');
  plainest.email.text = "a@example.com";
  return rule.fill(plainest).value_or("");
}

// Unlike other templates, these may have UTF-8, and a star alone in `dns`. Their forms judge that.
Result<Template> parse_x509_template(Section& section, std::string_view key, const Item& item) {
  const bool is_special = !is_printable(item.text) || (key == "dns" && item.text == "*");
  if (std::optional<Template> rule = Template::parse(item.text); rule && is_special)
    return *std::move(rule);
  return parse_template(section, key, item);
}

Result<Template> parse_name_rule(Section& section, std::string_view key, const Item& item,
                                 const NameForm& form) {
  QUORATE_TRY(Template rule, parse_x509_template(section, key, item));
  if (form.fits(filled_plainly(rule)) && (key != "uri" || has_fixed_authority(item.text)))
    return rule;
  return section.expected(key, item,
                          std::string(form.words) + ", not `" + utf8::printable(item.text) + "`");
}

Result<std::vector<Template>> read_subject(Section& section) {
  QUORATE_TRY(const std::vector<Item> items, section.items("subject"));
  std::vector<Template> rules;
  for (const Item& item : items) {
    const std::size_t equals = item.text.find('=');
    const auto type = x509::attribute_type_called(item.text.substr(0, equals));
    if (!type || equals == std::string::npos || type == x509::AttributeType::common_name ||
        type == x509::AttributeType::organization) {
      return section.expected("subject", item,
                              "attributes such as C=DE, of the types " + x509::attribute_names() +
                                  "; but CN and O stand in `common_name` and `organizations`");
    }
    const std::string front = x509::text(x509::Attribute{*type, ""});
    QUORATE_TRY(
        rules.emplace_back(),
        parse_x509_template(section, "subject", {front + item.text.substr(equals + 1), item.line}));
    const std::string value = filled_plainly(rules.back()).substr(front.size());
    if (value == "*")
      return section.expected("subject", item, "an exact text; `*` is not a wildcard here");
    if (const Status form = check_form(x509::Attribute{*type, value}); !form)
      return section.expected("subject", item, "attributes; " + form.error().message);
  }
  return rules;
}

Result<std::vector<std::string>> read_common_names(Section& section) {
  QUORATE_TRY(const std::vector<Item> items, section.items("common_names"));
  std::vector<std::string> patterns;
  for (const Item& item : items) {
    if (!is_value(item.text) || item.text.find_first_of("{}") != std::string::npos)
      return section.expected(
          "common_names", item,
          "patterns without placeholders, of " + std::string(attribute_form.words));
    patterns.push_back(item.text);
  }
  return patterns;
}

Result<bool> is_turned_on(Section& section, std::string_view key) {
  QUORATE_TRY(const std::optional<bool> truth, section.truth_if_present(key));
  return truth.value_or(false);
}

Result<std::vector<Template>> read_name_rules(Section& section, std::string_view key,
                                              const NameForm& form) {
  QUORATE_TRY(const std::vector<Item> items, section.items(key));
  std::vector<Template> rules;
  for (const Item& item : items) {
    QUORATE_TRY(rules.emplace_back(), parse_name_rule(section, key, item, form));
  }
  return rules;
}

Result<std::vector<x509::Base>> read_ip(Section& section) {
  QUORATE_TRY(const std::vector<Item> items, section.items("ip"));
  std::vector<x509::Base> networks;
  for (const Item& item : items) {
    const Result<ssh::Network> network = ssh::Network::read(item.text);
    if (!network) return section.expected("ip", item, "networks; " + network.error().message);
    networks.push_back({x509::NameType::address, network->masked()});
  }
  return networks;
}

Result<x509::Usages> read_usages(Section& section) {
  QUORATE_TRY(const std::vector<Item> items,
              read_list(section, "usages", "one of server and client"));
  for (const Item& item : items) {
    if (item.text != "server" && item.text != "client")
      return section.expected_word("usages", item.text, {"server", "client"});
  }
  if (items.size() == 2) return x509::Usages::both;
  return items.front().text == "server" ? x509::Usages::server : x509::Usages::client;
}

Status read_leaf_rules(Section& section, const Profile& profile, X509Rules& rules) {
  QUORATE_TRY(rules.usages, read_usages(section));
  if (profile.acme && !has_server(rules.usages))
    return section.expected("usages", "`server` among them: ACME proves control of servers' names");
  QUORATE_TRY(rules.dns, read_name_rules(section, "dns", host_form));
  QUORATE_TRY(rules.allows_wildcards, is_turned_on(section, "wildcards"));
  QUORATE_TRY(rules.allows_underscores, is_turned_on(section, "underscores"));
  QUORATE_TRY(rules.email, read_name_rules(section, "email", mailbox_form));
  QUORATE_TRY(rules.uri, read_name_rules(section, "uri", uri_form));
  QUORATE_TRY(rules.upn, read_name_rules(section, "upn", upn_form));
  QUORATE_TRY(rules.common_names, read_common_names(section));
  QUORATE_CHECK(section.finish());
  if (has_server(rules.usages) && rules.dns.empty() && rules.ip.empty() && rules.uri.empty())
    return section.wrong("a profile for servers needs `dns` or `ip`, or `uri`");
  if (has_server(rules.usages) || rules.common_name || !rules.common_names.empty() ||
      !rules.uri.empty() || !rules.upn.empty())
    return Done{};
  return section.wrong(
      "a profile for clients needs `common_name`, as in \"{person}\": servers identify the client "
      "by it. `common_names`, `uri` or `upn` will do, too");
}

Status read_issuing_rules(Section& section, X509Rules& rules) {
  for (const std::string_view key :
       {"usages", "wildcards", "underscores", "email", "uri", "upn", "common_names"}) {
    if (section.has(key))
      return section.expected(key,
                              "no such key: an issuing CA may certify any server within its scope");
  }
  QUORATE_TRY(rules.dns, read_name_rules(section, "dns", domain_form));
  QUORATE_CHECK(section.finish());
  if (rules.common_name && !rules.dns.empty()) return Done{};
  return section.wrong(
      "a profile for issuing CAs needs `common_name`, and `dns` with the domains that they may "
      "certify");
}

// How many X.509 certificates one requester can have at a time. None: the profile sets no rate.
std::optional<std::uint64_t> most_at_once(const Profile& profile, const X509Rules& rules) {
  std::optional<std::uint64_t> most;
  // Where no group is asked for, whoever wants more makes another ACME account.
  const std::optional<Rate> own = profile.groups.empty() ? std::nullopt : profile.per_requester;
  for (const std::optional<Rate>& rate : {own, profile.per_profile}) {
    if (!rate) continue;
    const std::uint64_t count =
        rate->count * std::max(rules.max_validity_s, rate->seconds) / rate->seconds;
    most = std::min(most.value_or(count), count);
  }
  return most;
}

}  // namespace

json X509Rules::to_json() const {
  json words = json::array();
  if (has_server(usages)) words.push_back("server");
  if (has_client(usages)) words.push_back("client");
  json networks = json::array();
  for (const x509::Base& network : ip) networks.push_back(x509::text(network));
  json out = {{"common_name", common_name ? json(common_name->text()) : json(nullptr)},
              {"dns", texts_of(dns)},
              {"email", texts_of(email)},
              {"ip", networks},
              {"max_validity", max_validity_s},
              {"organizations", texts_of(organizations)},
              {"subject_keys", texts_of(subject_keys)},
              {"usages", words},
              {"wildcards", allows_wildcards}};
  // Only where they are used, so that other profiles keep their hashes.
  if (allows_underscores) out["underscores"] = true;
  if (has_free_placeholders) out["free_placeholders"] = true;
  if (!uri.empty()) out["uri"] = texts_of(uri);
  if (!upn.empty()) out["upn"] = texts_of(upn);
  if (!subject.empty()) out["subject"] = texts_of(subject);
  if (!common_names.empty()) out["common_names"] = common_names;
  return out;
}

std::string X509Rules::describe(const Profile& profile) const {
  std::string out = entry("usages", std::string(x509::text(usages)));
  std::string hosts = allows_wildcards ? "; also as wildcards" : "; no wildcards";
  if (profile.kind == statement::Kind::issuing_ca)
    hosts = " and all below, for which the CA issues alone";
  if (allows_underscores) hosts += "; with underscores";
  if (!dns.empty()) out += entry("hosts", listed(texts_of(dns)) + hosts);
  if (!ip.empty()) out += entry("addresses", x509::text(ip));
  if (!email.empty()) out += entry("mailboxes", listed(texts_of(email)));
  if (!uri.empty()) out += entry("URIs", listed(texts_of(uri)));
  if (!upn.empty()) out += entry("UPNs", listed(texts_of(upn)));
  if (!subject.empty()) out += entry("subject", listed(texts_of(subject)));
  if (has_free_placeholders)
    out += entry("placeholders", "may bring any script, punctuation and dots into the subject");
  std::string called =
      common_name ? common_name->text() : "none, or of a server alone one of its hosts";
  if (!common_names.empty()) called += "; or, for whoever asks, " + listed(common_names);
  const std::optional<std::uint64_t> most = most_at_once(profile, *this);
  return out + entry("common name", called) +
         entry("organizations", listed(texts_of(organizations))) +
         entry("validity", "at most " + format_duration(max_validity_s)) +
         entry("subject keys", listed(texts_of(subject_keys))) +
         entry("one person",
               most ? "can hold " + std::to_string(*most) + " of them"
                    : "can hold more than can be revoked: there is no `per_requester`");
}

std::optional<std::string> X509Rules::warning(const Profile& profile) const {
  if (profile.acme) return std::nullopt;  // acme_warnings()
  const auto is_any = [](const std::string& pattern) {
    return pattern.find_first_not_of('*') == std::string::npos;
  };
  if (has_client(usages) && std::ranges::any_of(common_names, is_any)) {
    return "profile " + profile.name +
           " lets every requester be any client, by the stars in `common_names`: servers identify "
           "a client by its common name";
  }
  // Without batches a list has room for some 4,500, and SSH's certificates need it, too.
  constexpr std::uint64_t most_revocable = 2000;
  const std::optional<std::uint64_t> limited = most_at_once(profile, *this);
  if (!limited && profile.kind == statement::Kind::x509) {
    return "profile " + profile.name +
           " has no `per_requester` in [profile.limits]: one requester can get more certificates "
           "than can be revoked, and can fill this node's disk";
  }
  const std::uint64_t most = limited.value_or(0);
  if (most <= most_revocable) return std::nullopt;
  return "profile " + profile.name + " lets one requester have " + std::to_string(most) +
         " certificates at once, and more than 2,000 may not fit the revocation list: "
         "lower per_requester or max_validity";
}

Status X509Rules::check_templates(const TemplateCheck& check) const {
  if (common_name) QUORATE_CHECK(check(*common_name, "x509.common_name"));
  for (const Template& text : dns) QUORATE_CHECK(check(text, "x509.dns"));
  for (const Template& text : email) QUORATE_CHECK(check(text, "x509.email"));
  for (const Template& text : uri) QUORATE_CHECK(check(text, "x509.uri"));
  for (const Template& text : upn) QUORATE_CHECK(check(text, "x509.upn"));
  for (const Template& text : subject) QUORATE_CHECK(check(text, "x509.subject"));
  for (const Template& text : organizations) QUORATE_CHECK(check(text, "x509.organizations"));
  return Done{};
}

bool allows_usages(const Profile& profile, x509::Usages usages) {
  const auto* rules = dynamic_cast<const X509Rules*>(profile.rules.get());
  return rules == nullptr || rules->allows(usages);
}

Result<RulesPointer> read_x509(Section& section, const Profile& profile) {
  using ssh::KeyKind;
  X509Rules rules;
  QUORATE_TRY(rules.ip, read_ip(section));
  QUORATE_TRY(const auto common_name, section.text_if_present("common_name"));
  if (common_name) {
    QUORATE_TRY(rules.common_name,
                parse_name_rule(section, "common_name",
                                {*common_name, section.line_of("common_name")}, attribute_form));
  }
  QUORATE_TRY(rules.organizations, read_name_rules(section, "organizations", attribute_form));
  QUORATE_TRY(rules.subject, read_subject(section));
  QUORATE_TRY(rules.has_free_placeholders, is_turned_on(section, "free_placeholders"));
  const bool is_issuing = profile.kind == statement::Kind::issuing_ca;
  QUORATE_TRY(
      rules.max_validity_s,
      read_duration(section, "max_validity", is_issuing ? longest_validity : longest_for_leaves));
  const std::vector<SubjectKey> all = {{KeyKind::ed25519},
                                       {KeyKind::ecdsa},
                                       {KeyKind::ecdsa_p384},
                                       {KeyKind::ecdsa_p521},
                                       {KeyKind::rsa, 2048}};
  QUORATE_TRY(rules.subject_keys, read_subject_keys(section, all));
  if (std::ranges::any_of(rules.subject_keys, ssh::is_fido, &SubjectKey::kind))
    return section.expected("subject_keys", "no FIDO keys: they can't sign a TLS handshake");
  QUORATE_CHECK(is_issuing ? read_issuing_rules(section, rules)
                           : read_leaf_rules(section, profile, rules));
  return std::make_shared<X509Rules>(std::move(rules));
}

}  // namespace quorate::policy
