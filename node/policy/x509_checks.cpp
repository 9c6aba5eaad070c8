// Whether a certificate keeps to [profile.x509].

#include <algorithm>

#include "node/policy/pattern.h"
#include "node/policy/x509_rules.h"
#include "platform/text/lower_case.h"
#include "proto/encoding/reasons.h"
#include "proto/statement/x509.h"

namespace quorate::policy {

namespace {

// A key of the profile, filled in for this requester.
struct Filled {
  std::string key;
  std::vector<std::string> texts = {};
  std::string unfilled = {};  // what no evidence fills: the others are allowed all the same

  bool has(std::string_view text) const { return std::ranges::find(texts, text) != texts.end(); }
};

// Whoever may choose his name at a provider must not get a wildcard by it, a host in somebody else's
// domain, or somebody else's path. Returns the rule that the filled text breaks, or nothing.
std::string_view overreach(const X509Rules& rules, const std::string& key, const Template& rule,
                           const Identity& identity, std::string_view filled) {
  const std::string literal = rule.literal();
  const auto adds = [&](char c) {
    return std::ranges::count(literal, c) != std::ranges::count(filled, c);
  };
  if (key == "dns") {
    if (adds('_') && !rules.allows_underscores) return "that takes `underscores = true`";
    const bool is_host =
        filled == "*" || x509::is_host(below_stars(filled), x509::Underscores::yes);
    return adds('.') || adds('*') || !is_host ? "a place fills one label of a host" : "";
  }
  if (key == "uri") {
    const bool is_opaque = literal.find("://") == std::string::npos;
    return adds('/') || adds('*') || (is_opaque && adds(':')) ? "a place fills one segment of a URI"
                                                              : "";
  }
  if (key == "email" || key == "upn" || rules.has_free_placeholders) return "";
  // Some verifiers fold letters of other scripts into those of somebody else's name.
  const auto is_unusual = [&](Template::Place place, const std::string& value) {
    return rule.has(place) && !x509::is_plain_attribute(value);
  };
  const bool has_unusual = is_unusual(Template::Place::person, identity.person) ||
                           is_unusual(Template::Place::subject, identity.subject.text) ||
                           is_unusual(Template::Place::account, identity.account.text) ||
                           is_unusual(Template::Place::email, identity.email.text) ||
                           is_unusual(Template::Place::email_local, identity.email_local.text);
  return has_unusual ? "such characters take `free_placeholders = true`" : "";
}

Filled fill_in(const Case& asked, const X509Rules& rules, const std::string& key,
               const std::vector<Template>& entries) {
  const Identity identity = identity_of(asked.facts.judgement, asked.contents);
  Filled out{key};
  for (const Template& rule : entries) {
    const Result<std::string> text = rule.fill(identity);
    if (!text) {
      out.unfilled += "; " + text.error().message;
    } else if (const auto why = overreach(rules, key, rule, identity, *text); !why.empty()) {
      out.unfilled += "; `" + rule.text() + "` gives " + *text + ", and " + std::string(why);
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
                "`" + printable(what) + "`" + reasons::not_in_setting + allowed.key +
                    "` of profile " + asked.profile.name +
                    "; allowed: " + printable(listed(allowed.texts) + allowed.unfilled));
}

Check check_host(const Case& asked, const X509Rules& rules, const std::string& host) {
  const Filled hosts = fill_in(asked, rules, "dns", rules.dns);
  bool fits = hosts.has(host);
  bool fits_but_for_underscores = false;
  for (const std::string& entry : hosts.texts) {
    const std::optional<std::string_view> part = starred_part(entry, host);
    if (!part) continue;
    const bool is_allowed = rules.allows_underscores || part->find('_') == std::string_view::npos;
    (is_allowed ? fits : fits_but_for_underscores) = true;
  }
  if (!fits && fits_but_for_underscores) {
    return breach(asked, "x509.underscores", Code::name_not_allowed,
                  "`" + host + "` has an underscore, which profile " + asked.profile.name +
                      " allows only with `underscores = true`");
  }
  if (!fits) return not_among(asked, hosts, host);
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

Check check_listed(const Case& asked, const Filled& allowed, const std::string& value) {
  if (allowed.has(value)) return std::nullopt;
  return not_among(asked, allowed, value);
}

Check check_uri(const Case& asked, const X509Rules& rules, const std::string& uri) {
  const Filled patterns = fill_in(asked, rules, "uri", rules.uri);
  const bool fits = std::ranges::any_of(patterns.texts, [&](const std::string& pattern) {
    return fits_pattern(uri, pattern, pattern.find("://") == std::string::npos ? ":/" : "/");
  });
  if (fits) return std::nullopt;
  return not_among(asked, patterns, uri);
}

Check check_x509_name(const Case& asked, const X509Rules& rules, const x509::Name& name) {
  const std::string value(text_of(name.value));
  switch (name.type) {
    case x509::NameType::host: return check_host(asked, rules, value);
    case x509::NameType::uri: return check_uri(asked, rules, value);
    case x509::NameType::mailbox:
      return check_listed(asked, fill_in(asked, rules, "email", rules.email), value);
    case x509::NameType::upn:
      return check_listed(asked, fill_in(asked, rules, "upn", rules.upn), value);
    case x509::NameType::address: break;
  }
  if (covers(rules.ip, name)) return std::nullopt;
  return not_among(asked, networks_of(rules), x509::text(name));
}

Check check_ca_scope(const Case& asked, const X509Rules& rules, const x509::IssuingCa& ca) {
  const Filled hosts = fill_in(asked, rules, "dns", rules.dns);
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

// All but the common name.
Check check_attributes(const Case& asked, const X509Rules& rules, const x509::Holder& holder) {
  const Filled organizations = fill_in(asked, rules, "organizations", rules.organizations);
  const Filled others = fill_in(asked, rules, "subject", rules.subject);
  for (const x509::Attribute& attribute : holder.subject) {
    if (attribute.type == x509::AttributeType::common_name) continue;
    Check wrong =
        attribute.type == x509::AttributeType::organization
            ? check_listed(asked, organizations, attribute.value)
            : check_listed(asked, others,
                           x509::text(x509::Attribute{attribute.type, ""}) + attribute.value);
    if (wrong) return wrong;
  }
  return std::nullopt;
}

// `leaf`: null for an issuing CA, whose profile has a `common_name`.
Check check_common_name(const Case& asked, const X509Rules& rules, const x509::Leaf* leaf) {
  const std::string common_name = holder_of(asked.facts.statement)->common_name();
  const auto refused = [&](const std::string& why) {
    return breach(asked, "x509.common_name", Code::name_not_allowed,
                  "profile " + asked.profile.name + printable(why));
  };
  const std::optional<x509::Name> as_name =
      leaf != nullptr ? name_in_common_name(*leaf) : std::nullopt;
  // Some verifiers take it for one more of the server's names.
  if (as_name && has_server(leaf->usages)) {
    if (Check wrong = check_x509_name(asked, rules, *as_name)) return wrong;
  }
  const auto fits = [&](const std::string& one) { return fits_pattern(common_name, one, "."); };
  if (!common_name.empty() && std::ranges::any_of(rules.common_names, fits)) return std::nullopt;
  if (rules.common_name) {
    const Filled wanted = fill_in(asked, rules, "common_name", {*rules.common_name});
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
        "` from a token, and it looks like a host: that takes `free_placeholders = true`");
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
                   ", so what serves as a client's certificate has none");
  return not_among(asked, {"common_names", rules.common_names}, common_name);
}

}  // namespace

std::optional<std::string_view> starred_part(std::string_view entry, std::string_view host) {
  if (!entry.starts_with('*')) return std::nullopt;
  const std::string_view rest = entry.substr(entry.starts_with("**") ? 2 : 1);
  if (!host.ends_with(rest)) return std::nullopt;
  host.remove_suffix(rest.size());
  if (!entry.starts_with("**") && host.find('.') != std::string_view::npos) return std::nullopt;
  return host;
}

Check X509Rules::check_before_limits(const Case& asked) const {
  const statement::Statement& statement = asked.facts.statement;
  const std::uint64_t end = validity_of(statement)->valid_before;
  if (Check wrong = check_max_validity(asked, end, max_validity_s)) return wrong;
  if (asked.facts.way != Way::order) {
    if (Check wrong = check_subject_key(asked, holder_of(statement)->key, subject_keys))
      return wrong;
  }
  const auto* leaf = std::get_if<x509::Leaf>(&statement.body);
  return leaf != nullptr ? check_usages(asked, *this, *leaf) : std::nullopt;
}

Check X509Rules::check_last(const Case& asked) const {
  const statement::Statement& statement = asked.facts.statement;
  const auto* leaf = std::get_if<x509::Leaf>(&statement.body);
  if (leaf != nullptr) {
    for (const x509::Name& name : leaf->names) {
      if (Check wrong = check_x509_name(asked, *this, name)) return wrong;
    }
  } else if (Check wrong =
                 check_ca_scope(asked, *this, std::get<x509::IssuingCa>(statement.body))) {
    return wrong;
  }
  if (Check wrong = check_attributes(asked, *this, *holder_of(statement))) return wrong;
  return check_common_name(asked, *this, leaf);
}

}  // namespace quorate::policy
