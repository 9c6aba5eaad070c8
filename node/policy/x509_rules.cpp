// [profile.x509]: the rules for X.509 certificates and issuing CAs.

#include <algorithm>

#include <nlohmann/json.hpp>

#include "node/policy/certificate_rules.h"
#include "node/policy/sections.h"
#include "proto/ssh/network.h"
#include "proto/statement/x509.h"

namespace quorate::policy {

using nlohmann::json;

namespace {

// Of `x509` and `issuing-ca`. In the second, `dns` and `ip` are the widest scope.
struct X509Rules final : Rules {
  x509::Usages usages = x509::Usages::server;
  std::vector<Template> dns;
  bool allows_wildcards = false;
  std::vector<x509::Base> ip;
  std::vector<Template> email;
  std::optional<Template> common_name;  // none: empty, or of a server alone one of its hosts
  std::vector<Template> organizations;
  std::uint64_t max_validity_s = 0;
  std::vector<SubjectKey> subject_keys;

  bool allows(x509::Usages asked) const { return usages == x509::Usages::both || usages == asked; }

  json to_json() const override;
  std::string describe(const Profile& profile) const override;
  std::optional<std::string> warning(const Profile& profile) const override;
  Status check_templates(const TemplateCheck& check) const override;
  Check check_before_limits(const Case& asked) const override;
  Check check_last(const Case& asked) const override;
};

bool is_name_of_type(std::string_view text, x509::NameType type) {
  const Result<x509::Name> name = x509::parse_name(text);
  return name && name->type == type;
}

struct NameForm {
  bool (*fits)(std::string_view text);
  std::string_view words;
};
constexpr NameForm host_form{
    [](std::string_view text) { return is_name_of_type(text, x509::NameType::host); },
    "hosts in lower case and punycode, as in db.corp.example or *.corp.example"};
constexpr NameForm domain_form{
    x509::is_host, "hosts in lower case and without `*.`: each includes its subdomains"};
constexpr NameForm mailbox_form{
    [](std::string_view text) { return is_name_of_type(text, x509::NameType::mailbox); },
    "exact mailboxes, as in {person}@corp.example"};
constexpr NameForm attribute_form{x509::is_attribute,
                                  "1 to 64 letters, digits, single blanks and ._@:*-"};

// What does not fit with the plainest evidence fits nobody.
Result<Template> parse_name_rule(Section& section, std::string_view key, const Item& item,
                                 const NameForm& form) {
  QUORATE_TRY(Template rule, parse_template(section, key, item));
  Identity plainest;
  plainest.person = plainest.subject.text = plainest.email_local.text = std::string(1, 'a');
  plainest.email.text = "a@example.com";
  if (form.fits(rule.fill(plainest).value_or(""))) return rule;
  return section.expected(key, item, std::string(form.words) + ", not `" + item.text + "`");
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

Status read_leaf_rules(Section& section, X509Rules& rules) {
  QUORATE_TRY(rules.usages, read_usages(section));
  QUORATE_TRY(rules.dns, read_name_rules(section, "dns", host_form));
  QUORATE_TRY(const std::optional<bool> wildcards, section.truth_if_present("wildcards"));
  rules.allows_wildcards = wildcards.value_or(false);
  QUORATE_TRY(rules.email, read_name_rules(section, "email", mailbox_form));
  QUORATE_CHECK(section.finish());
  if (has_server(rules.usages) && rules.dns.empty() && rules.ip.empty())
    return section.wrong("a profile for servers needs `dns` or `ip`");
  if (has_server(rules.usages) || rules.common_name) return Done{};
  return section.wrong(
      "a profile for clients needs `common_name`, as in \"{person}\": servers identify the client "
      "by it");
}

Status read_issuing_rules(Section& section, X509Rules& rules) {
  for (const std::string_view key : {"usages", "wildcards", "email"}) {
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

json X509Rules::to_json() const {
  json words = json::array();
  if (has_server(usages)) words.push_back("server");
  if (has_client(usages)) words.push_back("client");
  json networks = json::array();
  for (const x509::Base& network : ip) networks.push_back(x509::text(network));
  return {{"common_name", common_name ? json(common_name->text()) : json(nullptr)},
          {"dns", texts_of(dns)},
          {"email", texts_of(email)},
          {"ip", networks},
          {"max_validity", max_validity_s},
          {"organizations", texts_of(organizations)},
          {"subject_keys", texts_of(subject_keys)},
          {"usages", words},
          {"wildcards", allows_wildcards}};
}

// How many X.509 certificates one requester can have at a time. None: the profile sets no rate.
std::optional<std::uint64_t> most_at_once(const Profile& profile, const X509Rules& rules) {
  std::optional<std::uint64_t> most;
  for (const std::optional<Rate>& rate : {profile.per_requester, profile.per_profile}) {
    if (!rate) continue;
    const std::uint64_t count =
        rate->count * std::max(rules.max_validity_s, rate->seconds) / rate->seconds;
    most = std::min(most.value_or(count), count);
  }
  return most;
}

std::string X509Rules::describe(const Profile& profile) const {
  std::string out = entry("usages", std::string(x509::text(usages)));
  std::string hosts = allows_wildcards ? "; also as wildcards" : "; no wildcards";
  if (profile.kind == statement::Kind::issuing_ca)
    hosts = " and all below, for which the CA issues alone";
  if (!dns.empty()) out += entry("hosts", listed(texts_of(dns)) + hosts);
  if (!ip.empty()) out += entry("addresses", x509::text(ip));
  if (!email.empty()) out += entry("mailboxes", listed(texts_of(email)));
  const std::optional<std::uint64_t> most = most_at_once(profile, *this);
  return out +
         entry("common name",
               common_name ? common_name->text() : "none, or of a server alone one of its hosts") +
         entry("organizations", listed(texts_of(organizations))) +
         entry("validity", "at most " + format_duration(max_validity_s)) +
         entry("subject keys", listed(texts_of(subject_keys))) +
         entry("one person",
               most ? "can hold " + std::to_string(*most) + " of them"
                    : "can hold more than can be revoked: there is no `per_requester`");
}

std::optional<std::string> X509Rules::warning(const Profile& profile) const {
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
  for (const Template& text : organizations) QUORATE_CHECK(check(text, "x509.organizations"));
  return Done{};
}

// A key of the profile, filled in for this requester.
struct Filled {
  std::string key;
  std::vector<std::string> texts = {};
  std::string unfilled = {};  // what no evidence fills: the others are allowed all the same

  bool has(std::string_view text) const { return std::ranges::find(texts, text) != texts.end(); }
};

// Whoever may choose his name at a provider must not get a wildcard by it, or a host in somebody else's domain.
bool keeps_its_labels(const Template& rule, std::string_view host) {
  const std::string literal = rule.literal();
  return std::ranges::count(literal, '.') == std::ranges::count(host, '.') &&
         x509::is_host(host.substr(rule.text().starts_with("*.") ? 2 : 0));
}

Filled fill_in(const Case& asked, const std::string& key, const std::vector<Template>& rules) {
  const Identity identity = identity_of(asked.facts.judgement, asked.contents);
  Filled out{key};
  for (const Template& rule : rules) {
    const Result<std::string> text = rule.fill(identity);
    if (!text) {
      out.unfilled += "; " + text.error().message;
    } else if (key == "dns" && !keeps_its_labels(rule, *text)) {
      out.unfilled +=
          "; `" + rule.text() + "` gives " + *text + ", and a place fills one label of a host";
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

Breach not_among(const Case& asked, const Filled& allowed, const std::string& what) {
  return breach(asked, "x509." + allowed.key, Code::name_not_allowed,
                "`" + what + "` is not in `" + allowed.key + "` of profile " + asked.profile.name +
                    "; allowed: " + printable(listed(allowed.texts) + allowed.unfilled));
}

Check check_host(const Case& asked, const X509Rules& rules, const Filled& hosts,
                 const std::string& host) {
  const std::size_t dot = host.find('.');
  const bool fits_star = dot != std::string::npos && hosts.has(std::string("*").append(host, dot));
  if (!fits_star && !hosts.has(host)) return not_among(asked, hosts, host);
  if (!host.starts_with('*') || rules.allows_wildcards) return std::nullopt;
  return breach(asked, "x509.wildcards", Code::name_not_allowed,
                "profile " + asked.profile.name + " allows each host of `" + host +
                    "` by name, and no wildcard: that takes `wildcards = true`");
}

Check check_usages(const Case& asked, const X509Rules& rules, const x509::Leaf& leaf) {
  if (rules.allows(leaf.usages)) return std::nullopt;
  return breach(asked, "x509.usages", Code::option_not_allowed,
                "profile " + asked.profile.name + " allows the usage " +
                    std::string(x509::text(rules.usages)) + "; this asks for " +
                    std::string(x509::text(leaf.usages)));
}

Check check_names(const Case& asked, const X509Rules& rules, const x509::Leaf& leaf) {
  const Filled hosts = fill_in(asked, "dns", rules.dns);
  const Filled mailboxes = fill_in(asked, "email", rules.email);
  for (const x509::Name& name : leaf.names) {
    const std::string written = x509::text(name);
    switch (name.type) {
      case x509::NameType::host:
        if (Check wrong = check_host(asked, rules, hosts, written)) return wrong;
        break;
      case x509::NameType::mailbox:
        if (!mailboxes.has(written)) return not_among(asked, mailboxes, written);
        break;
      case x509::NameType::address:
        if (!covers(rules.ip, name)) return not_among(asked, networks_of(rules), written);
        break;
    }
  }
  return std::nullopt;
}

Check check_ca_scope(const Case& asked, const X509Rules& rules, const x509::IssuingCa& ca) {
  const Filled hosts = fill_in(asked, "dns", rules.dns);
  std::vector<x509::Base> widest = rules.ip;
  for (const std::string& host : hosts.texts)
    widest.push_back({x509::NameType::host, Bytes(host.begin(), host.end())});
  for (const x509::Base& base : ca.scope) {
    if (covers(widest, base)) continue;
    return not_among(asked, base.type == x509::NameType::address ? networks_of(rules) : hosts,
                     x509::text(base));
  }
  return std::nullopt;
}

Check check_x509_subject(const Case& asked, const X509Rules& rules, const x509::Holder& holder) {
  const Filled organizations = fill_in(asked, "organizations", rules.organizations);
  for (const std::string& organization : holder.organizations) {
    if (!organizations.has(organization)) return not_among(asked, organizations, organization);
  }
  const auto refused = [&](const std::string& why) {
    return breach(asked, "x509.common_name", Code::name_not_allowed,
                  "profile " + asked.profile.name + printable(why));
  };
  if (rules.common_name) {
    const Filled wanted = fill_in(asked, "common_name", {*rules.common_name});
    if (wanted.has(holder.common_name)) return std::nullopt;
    if (wanted.texts.empty()) return refused(" demands a common name" + wanted.unfilled);
    return refused(" demands the common name `" + wanted.texts.front() + "`, not `" +
                   holder.common_name + "`");
  }
  // A client is who its common name says: the host `postgres` would be PostgreSQL's superuser.
  if (holder.common_name.empty() ||
      !has_client(std::get<x509::Leaf>(asked.facts.statement.body).usages))
    return std::nullopt;
  return refused(" has no `common_name`, so what serves as a client's certificate has none");
}

Check X509Rules::check_before_limits(const Case& asked) const {
  const statement::Statement& statement = asked.facts.statement;
  const std::uint64_t end = validity_of(statement)->valid_before;
  if (Check wrong = check_max_validity(asked, end, max_validity_s)) return wrong;
  if (Check wrong = check_subject_key(asked, holder_of(statement)->key, subject_keys)) return wrong;
  const auto* leaf = std::get_if<x509::Leaf>(&statement.body);
  return leaf != nullptr ? check_usages(asked, *this, *leaf) : std::nullopt;
}

Check X509Rules::check_last(const Case& asked) const {
  const statement::Statement& statement = asked.facts.statement;
  const auto* leaf = std::get_if<x509::Leaf>(&statement.body);
  Check wrong = leaf != nullptr
                    ? check_names(asked, *this, *leaf)
                    : check_ca_scope(asked, *this, std::get<x509::IssuingCa>(statement.body));
  return wrong ? wrong : check_x509_subject(asked, *this, *holder_of(statement));
}

}  // namespace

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
  QUORATE_TRY(rules.max_validity_s, read_duration(section, "max_validity", longest_validity));
  const std::vector<SubjectKey> all = {{KeyKind::ed25519},
                                       {KeyKind::ecdsa},
                                       {KeyKind::ecdsa_p384},
                                       {KeyKind::ecdsa_p521},
                                       {KeyKind::rsa, 2048}};
  QUORATE_TRY(rules.subject_keys, read_subject_keys(section, all));
  if (std::ranges::any_of(rules.subject_keys, ssh::is_fido, &SubjectKey::kind))
    return section.expected("subject_keys", "no FIDO keys: they can't sign a TLS handshake");
  QUORATE_CHECK(profile.kind == statement::Kind::issuing_ca ? read_issuing_rules(section, rules)
                                                            : read_leaf_rules(section, rules));
  return std::make_shared<X509Rules>(std::move(rules));
}

}  // namespace quorate::policy
