#include "client/revocation/known_people.h"

#include <algorithm>
#include <optional>

#include <nlohmann/json.hpp>

#include "crypto/base/printable.h"
#include "platform/text/json_depth.h"
#include "proto/acme/account.h"

namespace quorate::trust {
namespace {

using nlohmann::json;

// What a node wrote may be of a later version: texts that are not there are empty.
std::string text_in(const json& object, const char* key) {
  if (!object.is_object()) return {};
  const auto found = object.find(key);
  return found != object.end() && found->is_string() ? found->get<std::string>() : std::string();
}

const json& list_in(const json& object, const char* key) {
  static const json none = json::array();
  if (!object.is_object()) return none;
  const auto found = object.find(key);
  return found != object.end() && found->is_array() ? *found : none;
}

struct Filled {
  std::string_view place;  // `{person}`
  std::string_view text;   // what stands there in its stead
};

// Of a pattern with one place, as they have it. Nothing where what stands around it is not there.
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

void KnownPeople::see_policy(ByteView people_json, Age age) {
  const std::string_view text = text_of(people_json);
  if (age == Age::former && text == policy_) return;
  const json policy = json::parse(unless_too_deep(text), nullptr, false);
  if (!policy.is_object() || !policy.contains("persons")) return;
  policy_ = text;
  const bool is_newest = age == Age::newest;
  for (const json& issuer : list_in(policy, "issuers")) {
    const std::string name = text_in(issuer, "name");
    issuers_.insert(name);
    if (is_newest) newest_issuers_.insert(name);
    if (text_in(issuer, "binding") == "audience") issuers_of_jobs_.insert(name);
  }
  for (const json& person : list_in(policy, "persons")) {
    const std::string name = text_in(person, "name");
    see_name(name);
    if (is_newest) newest_names_.insert(name);
    for (const json& one : list_in(person, "oidc")) {
      const std::string subject = text_in(one, "subject");
      subjects_.insert(subject);
      if (is_newest) persons_[text_in(one, "issuer") + ":" + subject] = name;
    }
    for (const json& key : list_in(person, "keys")) {
      if (!key.is_string()) continue;
      owners_[key.get<std::string>()].insert(name);
      last_owners_[key.get<std::string>()] = name;
    }
    for (const json& thumb : list_in(person, "acme")) {
      if (!thumb.is_string()) continue;
      // Nodes look this name up on the list too.
      const std::string account = std::string(acme::requester_prefix) + thumb.get<std::string>();
      see_name(account);
      owners_[account].insert(name);
      last_owners_[account] = name;
    }
  }
}

void KnownPeople::see_name(std::string_view name) {
  if (name.empty() || !is_printable(name) || names_.contains(name)) return;
  names_.emplace(name);
  const std::size_t colon = name.find(':');
  if (colon != std::string_view::npos) subjects_.emplace(name.substr(colon + 1));
}

void KnownPeople::see_subject(std::string_view pattern) { patterns_.emplace(pattern); }

bool KnownPeople::is_called(std::string_view name, const Names& names, const Names& issuers) const {
  if (persons_.contains(name)) return false;
  // Whom a provider vouches for need not have asked yet.
  const std::size_t colon = name.find(':');
  return names.contains(name) || (colon != std::string_view::npos && colon + 1 < name.size() &&
                                  issuers.contains(name.substr(0, colon)));
}

bool KnownPeople::is_among(std::string_view name, const Names& names, const Names& issuers) const {
  if (is_called(name, names, issuers)) return true;
  return std::ranges::any_of(patterns_, [&](const std::string& pattern) {
    const std::optional<Filled> filled = filled_in(pattern, name);
    if (!filled) return false;
    return (filled->place == "{person}" && is_called(filled->text, names, issuers)) ||
           (filled->place == "{oidc.sub}" && subjects_.contains(filled->text));
  });
}

bool KnownPeople::knows(std::string_view name) const { return is_among(name, names_, issuers_); }

bool KnownPeople::is_of_the_past(std::string_view name) const {
  if (name.starts_with(acme::requester_prefix)) return false;  // an account needs no policy
  const bool can_tell_newest = !newest_names_.empty() || !newest_issuers_.empty();
  return can_tell_newest && knows(name) && !is_among(name, newest_names_, newest_issuers_);
}

std::string KnownPeople::person_behind(std::string_view name) const {
  const auto person = persons_.find(name);
  return person == persons_.end() ? std::string() : person->second;
}

bool KnownPeople::is_job(std::string_view name) const {
  const std::size_t colon = name.find(':');
  return colon != std::string_view::npos && issuers_of_jobs_.contains(name.substr(0, colon));
}

bool KnownPeople::could_be(std::string_view name) const {
  return std::ranges::any_of(patterns_, [&](const std::string& pattern) {
    const std::optional<Filled> filled = filled_in(pattern, name);
    if (!filled) return false;
    const bool has_domain = filled->text.find('@') != std::string_view::npos;
    return filled->place == (has_domain ? "{oidc.email}" : "{oidc.email.local}");
  });
}

bool KnownPeople::is_key_of_others(const std::string& fingerprint,
                                   const std::set<std::string>& people) const {
  const auto owners = owners_.find(fingerprint);
  return owners != owners_.end() &&
         std::ranges::any_of(owners->second,
                             [&](const std::string& owner) { return !people.contains(owner); });
}

bool KnownPeople::has_given(const std::string& fingerprint,
                            const std::set<std::string>& people) const {
  const auto owners = owners_.find(fingerprint);
  return owners != owners_.end() &&
         std::ranges::any_of(owners->second,
                             [&](const std::string& owner) { return people.contains(owner); });
}

std::string KnownPeople::last_owner(const std::string& fingerprint) const {
  const auto owner = last_owners_.find(fingerprint);
  return owner == last_owners_.end() ? std::string() : owner->second;
}

}  // namespace quorate::trust
