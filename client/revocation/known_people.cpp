#include "client/revocation/known_people.h"

#include <algorithm>
#include <optional>

#include <nlohmann/json.hpp>
#include <utility>

#include "crypto/base/printable.h"
#include "platform/text/json_depth.h"
#include "platform/text/strings.h"
#include "proto/acme/order.h"
#include "proto/encoding/layout.h"
#include "proto/oidc/id_token.h"
#include "proto/statement/evidence.h"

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
    Issuer& seen = issuers_[text_in(issuer, "name")] = {text_in(issuer, "issuer"),
                                                        {},
                                                        text_in(issuer, "binding") == "audience",
                                                        issuer.contains("login"),
                                                        text_in(issuer, "trusted_email_claim"),
                                                        text_in(issuer, "account_claim")};
    for (const json& domain : list_in(issuer, "email_domains")) {
      if (domain.is_string()) seen.domains.insert(in_lower_case(domain.get<std::string>()));
    }
  }
  Names all;
  for (const json& person : list_in(policy, "persons")) all.insert(text_in(person, "name"));
  for (const json& person : list_in(policy, "persons")) {
    const std::string name = text_in(person, "name");
    see_name(name);
    of_policies_.insert(name);
    renamed_.erase(name);
    if (is_newest) newest_names_.insert(name);
    for (const json& one : list_in(person, "oidc"))
      see_owner(text_in(one, "issuer") + ":" + text_in(one, "subject"), name, all);
    for (const json& key : list_in(person, "keys")) {
      if (key.is_string()) see_owner(key.get<std::string>(), name, all);
    }
    for (const json& thumb : list_in(person, "acme")) {
      if (thumb.is_string())
        see_owner(std::string(acme::requester_prefix) + thumb.get<std::string>(), name, all);
    }
  }
}

void KnownPeople::see_owner(const std::string& credential, const std::string& name,
                            const Names& all) {
  if (!credential.starts_with("SHA256:")) see_name(credential);
  owners_[credential].insert(name);
  const std::string before = std::exchange(last_owners_[credential], name);
  if (!before.empty() && !all.contains(before)) renamed_[before] = name;
}

// Parsing all of the SSHSIG would take longer than the rest of a search.
ByteView signing_key_in(std::uint8_t type, ByteView data) {
  if (type != request::requester && type != request::approval) return {};
  constexpr std::size_t magic_and_version = 10;
  const std::size_t before = type == request::approval ? encode(request::Approval{}).size() : 0;
  layout::Reader in(data.subspan(std::min(data.size(), before + magic_and_version)));
  return in.blob(data.size(), "key").value_or(ByteView());
}

void KnownPeople::see_evidence(std::string_view name, std::uint8_t type, ByteView data,
                               std::uint64_t time_ms) {
  for (const Login& login : logins_in(name, type, data)) addresses_[login] = time_ms;
  const std::string_view key = text_of(signing_key_in(type, data));
  if (!key.empty() && !used_keys_.contains(key)) used_keys_.emplace(key);
}

std::vector<std::string> KnownPeople::facts_in(std::string_view name, std::uint8_t type,
                                               ByteView data) const {
  std::vector<std::string> facts;
  facts.push_back(std::string(name).append("\n").append(text_of(signing_key_in(type, data))));
  for (const auto& [subject, address] : logins_in(name, type, data))
    facts.push_back(std::string(subject).append("\t").append(address));
  return facts;
}

std::vector<KnownPeople::Login> KnownPeople::logins_in(std::string_view name, std::uint8_t type,
                                                       ByteView data) const {
  if (type != request::oidc) return {};
  Result<oidc::Token> read = oidc::Token::parse(text_of(data));
  if (!read) return {};
  std::vector<Login> logins;
  const request::TokenFacts facts{"", "", read->subject, std::move(read->claims)};
  for (const auto& [called, issuer] : issuers_) {
    const std::string subject = called + ":" + facts.subject;
    if (issuer.url != read->issuer || (subject != name && last_owner(subject) != name)) continue;
    const subject::Identity said =
        subject::identity_of("", &facts,
                             {{issuer.domains.begin(), issuer.domains.end()},
                              issuer.trusted_email_claim,
                              issuer.account_claim});
    // With a colon or a second @, its account could pass for somebody else's subject or address.
    const std::string& account = said.email_local.text;
    if (!account.empty() && account.find_first_of(":@") == std::string::npos)
      logins.emplace_back(subject, said.email.text);
    if (!said.account.text.empty()) logins.emplace_back(subject, said.account.text);
  }
  return logins;
}

void KnownPeople::see_name(std::string_view name) {
  if (name.empty() || !is_printable(name) || names_.contains(name)) return;
  names_.emplace(name);
  const std::size_t colon = name.find(':');
  if (colon != std::string_view::npos) subjects_.emplace(name.substr(colon + 1));
}

void KnownPeople::see_present(const std::string& name) {
  see_name(name);
  if (!newest_names_.empty()) newest_names_.insert(name);
}

void KnownPeople::see_subject(std::string_view pattern) { patterns_.emplace(pattern); }

bool KnownPeople::is_among(std::string_view name, const Names& names) const {
  if (names.contains(name)) return true;
  return std::ranges::any_of(patterns_, [&](const std::string& pattern) {
    const std::optional<Filled> filled = filled_in(pattern, name);
    if (!filled) return false;
    return (filled->place == "{person}" && names.contains(filled->text)) ||
           (filled->place == "{oidc.sub}" && subjects_.contains(filled->text));
  });
}

bool KnownPeople::knows(std::string_view name) const { return is_among(name, names_); }

bool KnownPeople::is_of_the_past(std::string_view name) const {
  if (name.find(':') != std::string_view::npos)
    return false;  // a subject or account needs no policy
  return !newest_names_.empty() && knows(name) && !is_among(name, newest_names_);
}

bool KnownPeople::is_job(std::string_view name) const {
  const std::size_t colon = name.find(':');
  const auto issuer = issuers_.find(name.substr(0, colon));
  return colon != std::string_view::npos && issuer != issuers_.end() && issuer->second.names_jobs;
}

bool KnownPeople::could_be(std::string_view name) const {
  return std::ranges::any_of(patterns_, [&](const std::string& pattern) {
    const std::optional<Filled> filled = filled_in(pattern, name);
    if (!filled) return false;
    const bool has_domain = filled->text.find('@') != std::string_view::npos;
    if (filled->place == "{oidc.account}") return !has_domain;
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
