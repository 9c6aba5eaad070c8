// [profile.x509], of certificates and of issuing CAs.

#include <algorithm>

#include "node/policy/load.h"

namespace quorate::policy {

using settings::Item;
using settings::Section;

namespace {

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
    x509::is_host, "hosts in lower case and without `*.`: each stands for all below it"};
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
      "a profile for clients needs `common_name`, as in \"{person}\": to a server it says who the "
      "client is");
}

Status read_issuing_rules(Section& section, X509Rules& rules) {
  for (const std::string_view key : {"usages", "wildcards", "email"}) {
    if (section.has(key))
      return section.expected(
          key, "nothing of the kind: an issuing CA is for all servers within its scope");
  }
  QUORATE_TRY(rules.dns, read_name_rules(section, "dns", domain_form));
  QUORATE_CHECK(section.finish());
  if (rules.common_name && !rules.dns.empty()) return Done{};
  return section.wrong(
      "a profile for issuing CAs needs `common_name`, and in `dns` their widest scope");
}

}  // namespace

Status read_x509(Section& section, Profile& profile) {
  using ssh::KeyKind;
  X509Rules& rules = profile.x509.emplace(X509Rules{});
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
  return profile.kind == statement::Kind::issuing_ca ? read_issuing_rules(section, rules)
                                                     : read_leaf_rules(section, rules);
}

}  // namespace quorate::policy
