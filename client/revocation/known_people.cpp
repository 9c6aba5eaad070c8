#include "client/revocation/known_people.h"

#include <algorithm>

#include "crypto/base/printable.h"

namespace quorate::revocation {
namespace {

struct Filled {
  std::string_view placeholder;  // the placeholder, such as `{person}`
  std::string_view text;         // the part of the name that fills the placeholder
};

// Matches `name` against a pattern with one placeholder. Returns nullopt if the pattern has no
// placeholder, the text around it does not match, or nothing is left to fill it.
std::optional<Filled> filled_in(std::string_view pattern, std::string_view name) {
  const std::size_t opens = pattern.find('{');
  const std::size_t closes = pattern.find('}');
  if (opens == std::string_view::npos || closes == std::string_view::npos) return std::nullopt;
  const std::string_view before = pattern.substr(0, opens);
  const std::string_view behind = pattern.substr(closes + 1);
  if (name.size() <= before.size() + behind.size() || !name.starts_with(before) ||
      !name.ends_with(behind)) {
    return std::nullopt;
  }
  name.remove_prefix(before.size());
  name.remove_suffix(behind.size());
  return Filled{pattern.substr(opens, closes + 1 - opens), name};
}

}  // namespace

void KnownPeople::see(const PeopleSource& source) {
  is_conclusive_ |= source.policy.is_complete();
  for (const auto& [name, person] : source.policy.persons()) {
    see_name(name);
    if (person.part && source.is_fresh) present_.insert(name);
    for (const std::string& credential : person.ever) see_name(credential);
  }
  for (const auto& [credential, users] : source.users) {
    see_name(credential);
    for (const std::string& name : users) see_name(name);
  }
  for (const oidc::Issuer& issuer : source.policy.in_force().issuers) {
    if (issuer.binding == oidc::Binding::audience) job_prefixes_.insert(issuer.name + ":");
  }
}

void KnownPeople::see_name(const std::string& name) {
  if (name.empty() || requester::is_key(name) || !is_printable(name)) return;
  names_.insert(name);
  if (requester::is_subject(name)) subjects_.insert(name.substr(name.find(':') + 1));
}

void KnownPeople::see_present(const std::string& name) {
  see_name(name);
  if (!present_.empty()) present_.insert(name);
}

bool KnownPeople::is_among(const std::string& name, const Names& names) const {
  if (names.contains(name)) return true;
  return std::ranges::any_of(patterns_, [&](const std::string& pattern) {
    const std::optional<Filled> filled = filled_in(pattern, name);
    if (!filled) return false;
    return (filled->placeholder == "{person}" && names.contains(std::string(filled->text))) ||
           (filled->placeholder == "{oidc.sub}" && subjects_.contains(std::string(filled->text)));
  });
}

// Names with a colon (OIDC subjects and ACME accounts) are excluded, because they can be in use
// without appearing in any policy.
bool KnownPeople::is_of_the_past(const std::string& name) const {
  return name.find(':') == name.npos && !present_.empty() && knows(name) &&
         !is_among(name, present_);
}

bool KnownPeople::could_be(std::string_view name) const {
  return std::ranges::any_of(patterns_, [&](const std::string& pattern) {
    const std::optional<Filled> filled = filled_in(pattern, name);
    if (!filled) return false;
    const bool has_domain = filled->text.find('@') != std::string_view::npos;
    if (filled->placeholder == "{oidc.account}") return !has_domain;
    return filled->placeholder == (has_domain ? "{oidc.email}" : "{oidc.email.local}");
  });
}

}  // namespace quorate::revocation
