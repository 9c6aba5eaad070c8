// What a profile says of the names and usages of X.509 certificates.

#include <algorithm>

#include "crypto/base/printable.h"
#include "node/policy/rules.h"
#include "proto/statement/x509.h"

namespace quorate::policy {

namespace {

// A key of the profile, filled in for this requester.
struct Filled {
  std::string key;
  std::vector<std::string> texts = {};
  std::string unfilled = {};  // what no evidence fills: the others are allowed all the same

  bool has(std::string_view text) const {
    return std::find(texts.begin(), texts.end(), text) != texts.end();
  }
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

Check check_host(const Case& asked, const Filled& hosts, const std::string& host) {
  const std::size_t dot = host.find('.');
  const bool fits_star = dot != std::string::npos && hosts.has(std::string("*").append(host, dot));
  if (!fits_star && !hosts.has(host)) return not_among(asked, hosts, host);
  if (!host.starts_with('*') || asked.profile.x509->allows_wildcards) return std::nullopt;
  return breach(asked, "x509.wildcards", Code::name_not_allowed,
                "profile " + asked.profile.name + " allows each host of `" + host +
                    "` by name, and no wildcard: that takes `wildcards = true`");
}

}  // namespace

Check check_usages(const Case& asked) {
  const auto* leaf = std::get_if<x509::Leaf>(&asked.facts.statement.body);
  if (leaf == nullptr) return std::nullopt;
  const x509::Usages allowed = asked.profile.x509->usages;
  if (asked.profile.x509->allows(leaf->usages)) return std::nullopt;
  return breach(asked, "x509.usages", Code::option_not_allowed,
                "profile " + asked.profile.name + " allows the usage " +
                    std::string(x509::text(allowed)) + "; this asks for " +
                    std::string(x509::text(leaf->usages)));
}

Check check_names(const Case& asked) {
  const auto* leaf = std::get_if<x509::Leaf>(&asked.facts.statement.body);
  if (leaf == nullptr) return std::nullopt;
  const X509Rules& rules = *asked.profile.x509;
  const Filled hosts = fill_in(asked, "dns", rules.dns);
  const Filled mailboxes = fill_in(asked, "email", rules.email);
  for (const x509::Name& name : leaf->names) {
    const std::string written = x509::text(name);
    switch (name.type) {
      case x509::NameType::host:
        if (Check wrong = check_host(asked, hosts, written)) return wrong;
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

Check check_ca_scope(const Case& asked) {
  const auto* ca = std::get_if<x509::IssuingCa>(&asked.facts.statement.body);
  if (ca == nullptr) return std::nullopt;
  const X509Rules& rules = *asked.profile.x509;
  const Filled hosts = fill_in(asked, "dns", rules.dns);
  std::vector<x509::Base> widest = rules.ip;
  for (const std::string& host : hosts.texts)
    widest.push_back({x509::NameType::host, Bytes(host.begin(), host.end())});
  for (const x509::Base& base : ca->scope) {
    if (covers(widest, base)) continue;
    return not_among(asked, base.type == x509::NameType::address ? networks_of(rules) : hosts,
                     x509::text(base));
  }
  return std::nullopt;
}

Check check_x509_subject(const Case& asked) {
  const x509::Holder* holder = holder_of(asked.facts.statement);
  if (holder == nullptr) return std::nullopt;
  const X509Rules& rules = *asked.profile.x509;
  const Filled organizations = fill_in(asked, "organizations", rules.organizations);
  for (const std::string& organization : holder->organizations) {
    if (!organizations.has(organization)) return not_among(asked, organizations, organization);
  }
  const auto refused = [&](const std::string& why) {
    return breach(asked, "x509.common_name", Code::name_not_allowed,
                  "profile " + asked.profile.name + printable(why));
  };
  if (rules.common_name) {
    const Filled wanted = fill_in(asked, "common_name", {*rules.common_name});
    if (wanted.has(holder->common_name)) return std::nullopt;
    if (wanted.texts.empty()) return refused(" demands a common name" + wanted.unfilled);
    return refused(" demands the common name `" + wanted.texts.front() + "`, not `" +
                   holder->common_name + "`");
  }
  // A client is who its common name says: the host `postgres` would be PostgreSQL's superuser.
  if (holder->common_name.empty() ||
      !has_client(std::get<x509::Leaf>(asked.facts.statement.body).usages))
    return std::nullopt;
  return refused(" has no `common_name`, so what serves as a client's certificate has none");
}

}  // namespace quorate::policy
