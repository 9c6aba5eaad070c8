#include "node/policy/x509_rules.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "node/policy/pattern.h"
#include "platform/text/strings.h"
#include "platform/text/utf8.h"
#include "proto/encoding/protocol.h"
#include "proto/ssh/network.h"
#include "proto/statement/x509.h"

namespace quorate::policy {

using nlohmann::json;

namespace {

// With room below x509::max_leaf_validity_s for a start that is backdated.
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
  std::string_view description;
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
  return section.expected(
      key, item, std::string(form.description) + ", not `" + utf8::printable(item.text) + "`");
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
                                  "; but CN and O belong in `common_name` and `organizations`");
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
          "patterns without placeholders, of " + std::string(attribute_form.description));
    patterns.push_back(item.text);
  }
  return patterns;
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
      return section.expected_keyword("usages", item.text, {"server", "client"});
  }
  if (items.size() == 2) return x509::Usages::both;
  return items.front().text == "server" ? x509::Usages::server : x509::Usages::client;
}

Status read_leaf_rules(Section& section, const Profile& profile, X509Rules& rules) {
  QUORATE_TRY(rules.usages, read_usages(section));
  if (profile.acme && !has_server(rules.usages))
    return section.expected("usages", "`server` among them: ACME proves control of servers' names");
  QUORATE_TRY(rules.dns, read_name_rules(section, "dns", host_form));
  QUORATE_TRY(rules.allows_wildcards, section.truth_or("wildcards", false));
  QUORATE_TRY(rules.allows_underscores, section.truth_or("underscores", false));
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
       {"wildcards", "underscores", "email", "uri", "upn", "common_names"}) {
    if (section.has(key))
      return section.expected(key,
                              "no such key: an issuing CA may certify any server within its scope");
  }
  if (section.has("usages")) {
    QUORATE_TRY(rules.usages, read_usages(section));
  }
  if (!has_server(rules.usages))
    return section.expected("usages", R"(["server"], or ["server", "client"] for mutual TLS)");
  QUORATE_TRY(rules.dns, read_name_rules(section, "dns", domain_form));
  QUORATE_CHECK(section.finish());
  if (rules.common_name && !rules.dns.empty()) return Done{};
  return section.wrong(
      "a profile for issuing CAs needs `common_name`, and `dns` with the domains that they may "
      "certify");
}

// How many X.509 certificates one requester can have at a time. None: the profile sets no rate.
std::optional<std::uint64_t> max_concurrent(const Profile& profile, const X509Rules& rules) {
  std::optional<std::uint64_t> max_count;
  // Where no group is asked for, whoever wants more makes another ACME account.
  const std::optional<Rate> own = profile.groups.empty() ? std::nullopt : profile.per_requester;
  for (const std::optional<Rate>& rate : {own, profile.per_profile}) {
    if (!rate) continue;
    const std::uint64_t count =
        rate->count * std::max(rules.max_validity_s, rate->seconds) / rate->seconds;
    max_count = std::min(max_count.value_or(count), count);
  }
  return max_count;
}

// A key of the profile, filled in for this requester.
struct Filled {
  std::string key;
  std::vector<std::string> texts = {};
  std::string unfilled = {};  // what no evidence fills: the others are allowed all the same

  bool has(std::string_view text) const { return std::ranges::find(texts, text) != texts.end(); }
};

// Whoever may choose his name at a provider must not get a wildcard by it, a host in somebody
// else's domain, or somebody else's path. Returns the rule that the filled text breaks, or nothing.
std::string_view overreach(const X509Rules& rules, const std::string& key, const Template& rule,
                           const Identity& identity, std::string_view filled) {
  const std::string literal = rule.literal();
  const auto adds = [&](char c) {
    return std::ranges::count(literal, c) != std::ranges::count(filled, c);
  };
  if (key == "dns") {
    if (adds('_') && !rules.allows_underscores) return "that needs `underscores = true`";
    const bool is_host =
        filled == "*" || x509::is_host(below_stars(filled), x509::Underscores::yes);
    return adds('.') || adds('*') || !is_host ? "a placeholder may fill only one label of a host"
                                              : "";
  }
  if (key == "uri") {
    const bool is_opaque = literal.find("://") == std::string::npos;
    return adds('/') || adds('*') || (is_opaque && adds(':'))
               ? "a placeholder may fill only one segment of a URI"
               : "";
  }
  if (key == "email" || key == "upn" || rules.has_free_placeholders) return "";
  // Some verifiers fold letters of other scripts into those of somebody else's name.
  const auto is_unusual = [&](Template::Placeholder placeholder, const std::string& value) {
    return rule.has(placeholder) && !x509::is_plain_attribute(value);
  };
  const bool has_unusual =
      is_unusual(Template::Placeholder::person, identity.person) ||
      is_unusual(Template::Placeholder::subject, identity.subject.text) ||
      is_unusual(Template::Placeholder::account, identity.account.text) ||
      is_unusual(Template::Placeholder::email, identity.email.text) ||
      is_unusual(Template::Placeholder::email_local, identity.email_local.text);
  return has_unusual ? "such characters need `free_placeholders = true`" : "";
}

Filled fill_in(const Case& context, const X509Rules& rules, const std::string& key,
               const std::vector<Template>& entries) {
  const Identity identity = identity_of(context.facts.evidence, context.contents);
  Filled out{key};
  for (const Template& rule : entries) {
    const Result<std::string> text = rule.fill(identity);
    if (!text) {
      out.unfilled += "; " + text.error().message;
    } else if (const auto reason = overreach(rules, key, rule, identity, *text); !reason.empty()) {
      out.unfilled += "; `" + rule.text() + "` gives " + *text + ", and " + std::string(reason);
    } else {
      out.texts.push_back(*text);
    }
  }
  return out;
}

Filled networks_of(const X509Rules& rules) {
  Filled out{"ip"};
  if (!rules.ip.empty()) out.texts.push_back(x509::text(rules.ip));
  return out;
}

Breach not_among(const Case& context, const Filled& allowed, const std::string& value) {
  return breach(context, "x509." + allowed.key, Code::name_not_allowed,
                "`" + printable(value) + "`" + reasons::not_in_setting + allowed.key +
                    "` of profile " + context.profile.name +
                    "; allowed: " + printable(listed(allowed.texts) + allowed.unfilled));
}

Check check_host(const Case& context, const X509Rules& rules, const std::string& host) {
  const Filled hosts = fill_in(context, rules, "dns", rules.dns);
  bool fits = hosts.has(host);
  bool fits_but_for_underscores = false;
  for (const std::string& entry : hosts.texts) {
    const std::optional<std::string_view> part = starred_part(entry, host);
    if (!part) continue;
    const bool is_allowed = rules.allows_underscores || part->find('_') == std::string_view::npos;
    (is_allowed ? fits : fits_but_for_underscores) = true;
  }
  if (!fits && fits_but_for_underscores) {
    return breach(context, "x509.underscores", Code::name_not_allowed,
                  "`" + host + "` has an underscore, which profile " + context.profile.name +
                      " allows only with `underscores = true`");
  }
  if (!fits) return not_among(context, hosts, host);
  if (!host.starts_with('*') || rules.allows_wildcards) return std::nullopt;
  return breach(context, "x509.wildcards", Code::name_not_allowed,
                "profile " + context.profile.name + " allows each host of `" + host +
                    "` by name, but no wildcard: that needs `wildcards = true`");
}

x509::Usages usages_of(const statement::Statement& statement) {
  const auto* leaf = std::get_if<x509::Leaf>(&statement.body);
  return leaf != nullptr ? leaf->usages : std::get<x509::IssuingCa>(statement.body).usages;
}

Check check_usages(const Case& context, const X509Rules& rules, Code code) {
  if (rules.is_meant_for(context.facts.statement)) return std::nullopt;
  return breach(context, "x509.usages", code,
                "profile " + context.profile.name + " allows the usage " +
                    std::string(x509::text(rules.usages)) + "; this asks for " +
                    std::string(x509::text(usages_of(context.facts.statement))));
}

Check check_listed(const Case& context, const Filled& allowed, const std::string& value) {
  if (allowed.has(value)) return std::nullopt;
  return not_among(context, allowed, value);
}

Check check_uri(const Case& context, const X509Rules& rules, const std::string& uri) {
  const Filled patterns = fill_in(context, rules, "uri", rules.uri);
  const bool fits = std::ranges::any_of(patterns.texts, [&](const std::string& pattern) {
    return fits_pattern(uri, pattern, pattern.find("://") == std::string::npos ? ":/" : "/");
  });
  if (fits) return std::nullopt;
  return not_among(context, patterns, uri);
}

Check check_x509_name(const Case& context, const X509Rules& rules, const x509::Name& name) {
  const std::string value(text_of(name.value));
  switch (name.type) {
    case x509::NameType::host: return check_host(context, rules, value);
    case x509::NameType::uri: return check_uri(context, rules, value);
    case x509::NameType::mailbox:
      return check_listed(context, fill_in(context, rules, "email", rules.email), value);
    case x509::NameType::upn:
      return check_listed(context, fill_in(context, rules, "upn", rules.upn), value);
    case x509::NameType::address: break;
  }
  if (covers(rules.ip, name)) return std::nullopt;
  return not_among(context, networks_of(rules), x509::text(name));
}

Check check_ca_scope(const Case& context, const X509Rules& rules, const x509::IssuingCa& ca) {
  const Filled hosts = fill_in(context, rules, "dns", rules.dns);
  std::vector<x509::Base> widest = rules.ip;
  for (const std::string& host : hosts.texts)
    widest.push_back({x509::NameType::host, Bytes(host.begin(), host.end())});
  for (const x509::Base& base : ca.scope) {
    if (covers(widest, base)) continue;
    return not_among(context, base.type == x509::NameType::address ? networks_of(rules) : hosts,
                     x509::text(base));
  }
  return std::nullopt;
}

// All but the common name.
Check check_attributes(const Case& context, const X509Rules& rules, const x509::Holder& holder) {
  const Filled organizations = fill_in(context, rules, "organizations", rules.organizations);
  const Filled others = fill_in(context, rules, "subject", rules.subject);
  for (const x509::Attribute& attribute : holder.subject) {
    if (attribute.type == x509::AttributeType::common_name) continue;
    Check violation =
        attribute.type == x509::AttributeType::organization
            ? check_listed(context, organizations, attribute.value)
            : check_listed(context, others,
                           x509::text(x509::Attribute{attribute.type, ""}) + attribute.value);
    if (violation) return violation;
  }
  return std::nullopt;
}

// `leaf`: null for an issuing CA, whose profile has a `common_name`.
Check check_common_name(const Case& context, const X509Rules& rules, const x509::Leaf* leaf) {
  const std::string common_name = holder_of(context.facts.statement)->common_name();
  const auto refused = [&](const std::string& reason) {
    return breach(context, "x509.common_name", Code::name_not_allowed,
                  "profile " + context.profile.name + printable(reason));
  };
  const std::optional<x509::Name> as_name =
      leaf != nullptr ? name_in_common_name(*leaf) : std::nullopt;
  // Some verifiers take it for one more of the server's names.
  if (as_name && has_server(leaf->usages)) {
    if (Check violation = check_x509_name(context, rules, *as_name)) return violation;
  }
  const auto fits = [&](const std::string& pattern) {
    return fits_pattern(common_name, pattern, ".");
  };
  if (!common_name.empty() && std::ranges::any_of(rules.common_names, fits)) return std::nullopt;
  if (rules.common_name) {
    const Filled wanted = fill_in(context, rules, "common_name", {*rules.common_name});
    if (wanted.texts.empty()) return refused(" demands a common name" + wanted.unfilled);
    if (!wanted.has(common_name))
      return refused(" demands the common name `" + wanted.texts.front() + "`, not `" +
                     common_name + "`");
    const bool is_named = as_name && std::ranges::count(leaf->names, *as_name) > 0;
    if (!rules.common_name->needs_token() || rules.has_free_placeholders || is_named ||
        !x509::looks_like_host(common_name))
      return std::nullopt;
    return refused(
        " takes the common name `" + common_name +
        "` from a token, and it looks like a host: that needs `free_placeholders = true`");
  }
  const bool needs_one = !has_server(rules.usages) && rules.uri.empty() && rules.upn.empty();
  if (common_name.empty() && !needs_one) return std::nullopt;
  // A client is who its common name says: the host `postgres` would be PostgreSQL's superuser.
  const std::string lower = in_lower_case(common_name);
  const x509::Name as_host{x509::NameType::host, Bytes(lower.begin(), lower.end())};
  if (!has_client(leaf->usages) && (as_name || std::ranges::count(leaf->names, as_host) > 0))
    return std::nullopt;
  if (has_client(leaf->usages) && rules.common_names.empty())
    return refused(std::string(reasons::no_common_name) +
                   ", so a client certificate can't have one");
  return not_among(context, {"common_names", rules.common_names}, common_name);
}

}  // namespace

json X509Rules::to_json() const {
  json names = json::array();
  if (has_server(usages)) names.push_back("server");
  if (has_client(usages)) names.push_back("client");
  json networks = json::array();
  for (const x509::Base& network : ip) networks.push_back(x509::text(network));
  json out = {{"common_name", common_name ? json(common_name->text()) : json(nullptr)},
              {"dns", texts_of(dns)},
              {"email", texts_of(email)},
              {"ip", networks},
              {"max_validity", max_validity_s},
              {"organizations", texts_of(organizations)},
              {"subject_keys", texts_of(subject_keys)},
              {"usages", names},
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
  if (profile.kind == statement::Kind::issuing_ca) {
    hosts = " and all below, for which the CA issues alone";
    if (has_client(usages))
      out += entry("mutual TLS", std::string("this CA ") + x509::mutual_tls_warning);
  }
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
      common_name ? common_name->text() : "none, or one of its hosts in a server-only certificate";
  if (!common_names.empty()) called += "; or, for whoever asks, " + listed(common_names);
  const std::optional<std::uint64_t> max_count = max_concurrent(profile, *this);
  return out + entry("common name", called) +
         entry("organizations", listed(texts_of(organizations))) +
         entry("validity", "at most " + format_duration(max_validity_s)) +
         entry("subject keys", listed(texts_of(subject_keys))) +
         entry("one person",
               max_count ? "can hold " + std::to_string(*max_count) + " of them"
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
  constexpr std::uint64_t max_revocable = 2000;
  const std::optional<std::uint64_t> limited = max_concurrent(profile, *this);
  if (!limited && profile.kind == statement::Kind::x509) {
    return "profile " + profile.name +
           " has no `per_requester` in [profile.limits]: one requester can get more certificates "
           "than can be revoked, and can fill this node's disk";
  }
  const std::uint64_t max_count = limited.value_or(0);
  if (max_count <= max_revocable) return std::nullopt;
  return "profile " + profile.name + " lets one requester have " + std::to_string(max_count) +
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

bool X509Rules::is_meant_for(const statement::Statement& statement) const {
  return allows(usages_of(statement));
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
  QUORATE_TRY(rules.has_free_placeholders, section.truth_or("free_placeholders", false));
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

// Whether a certificate keeps to [profile.x509].

std::optional<std::string_view> starred_part(std::string_view entry, std::string_view host) {
  if (!entry.starts_with('*')) return std::nullopt;
  const std::string_view rest = entry.substr(entry.starts_with("**") ? 2 : 1);
  if (!host.ends_with(rest)) return std::nullopt;
  host.remove_suffix(rest.size());
  if (!entry.starts_with("**") && host.find('.') != std::string_view::npos) return std::nullopt;
  return host;
}

Check X509Rules::check_before_limits(const Case& context) const {
  const statement::Statement& statement = context.facts.statement;
  const std::uint64_t end = validity_of(statement)->valid_before;
  if (Check violation = check_max_validity(context, end, max_validity_s)) return violation;
  if (context.facts.request_path != RequestPath::order) {
    if (Check violation = check_subject_key(context, holder_of(statement)->key, subject_keys))
      return violation;
  }
  if (!std::holds_alternative<x509::Leaf>(statement.body)) return std::nullopt;
  return check_usages(context, *this, Code::option_not_allowed);
}

Check X509Rules::check_after_limits(const Case& context) const {
  if (!std::holds_alternative<x509::IssuingCa>(context.facts.statement.body)) return std::nullopt;
  return check_usages(context, *this, Code::field_not_allowed);
}

Check X509Rules::check_last(const Case& context) const {
  const statement::Statement& statement = context.facts.statement;
  const auto* leaf = std::get_if<x509::Leaf>(&statement.body);
  if (leaf != nullptr) {
    for (const x509::Name& name : leaf->names) {
      if (Check violation = check_x509_name(context, *this, name)) return violation;
    }
  } else if (Check violation =
                 check_ca_scope(context, *this, std::get<x509::IssuingCa>(statement.body))) {
    return violation;
  }
  if (Check violation = check_attributes(context, *this, *holder_of(statement))) return violation;
  return check_common_name(context, *this, leaf);
}

}  // namespace quorate::policy
