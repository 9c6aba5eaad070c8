// What a policy allows, and its author may not have meant.

#include <algorithm>
#include <iterator>
#include <map>
#include <utility>

#include <nlohmann/json.hpp>

#include "node/policy/format.h"
#include "node/policy/selection.h"
#include "node/policy/x509_rules.h"

namespace quorate::policy {
namespace {

constexpr std::uint32_t least_threshold = 2;

const X509Rules& x509_rules_of(const Profile& profile) {
  return static_cast<const X509Rules&>(*profile.rules);
}

// The entries of `dns`, with `{person}` as each member who can order.
std::vector<std::string> host_entries(const Profile& profile, const Contents& contents) {
  std::vector<std::string> out;
  for (const Template& rule : x509_rules_of(profile).dns) {
    if (!rule.has(Template::Place::person)) {
      out.push_back(rule.text());
      continue;
    }
    for (const Person& person : contents.persons) {
      if (person.accounts.empty() || !is_member(person.name, profile.groups, contents)) continue;
      out.push_back(rule.fill(subject::identity_of(person.name, nullptr, {})).value_or(""));
    }
  }
  return out;
}

// An entry of `pinning` that allows a name which `open` allows, too. Empty where there is none.
std::string shared_entry(const Profile& open, const Profile& pinning, const Contents& contents) {
  for (const std::string& pinned : host_entries(pinning, contents)) {
    for (const Template& rule : x509_rules_of(open).dns) {
      const std::string& free = rule.text();
      if (free == pinned || starred_part(free, pinned) || starred_part(pinned, free)) return pinned;
    }
  }
  if (pinning.acme->caa_must_pin_account()) return {};  // it allows no address
  for (const x509::Base& pinned : x509_rules_of(pinning).ip) {
    for (const x509::Base& free : x509_rules_of(open).ip) {
      if (covers({free}, pinned) || covers({pinned}, free)) return x509::text(pinned);
    }
  }
  return {};
}

std::vector<std::string> acme_warnings(const Profile& profile, const Contents& contents) {
  std::vector<std::string> out;
  const std::string it = "profile " + profile.name;
  // The file does not say what the root's threshold is.
  if (const std::uint32_t views = profile.acme->views.value_or(0); views > least_threshold) {
    out.push_back(it + " needs the views of " +
                  (views == AcmeRules::all_views ? "all" : std::to_string(views)) +
                  " members: where that is above the threshold of root " + profile.root +
                  ", orders can fail for a node that is down, while the root still signs");
  }
  if (profile.acme->accounts != AcmeRules::Accounts::any) return out;
  out.push_back(it +
                " takes any ACME account: whoever controls a name's DNS or its port 80 or 443 gets "
                "its certificate, and clients must make proofs from their own key alone. Pin "
                "accounts by `accounts = \"caa\"` or \"listed\" where that is not enough");
  std::vector<std::string> for_clients;
  for (const Profile& other : contents.profiles) {
    if ((other.judges_for(profile.root) || profile.judges_for(other.root)) &&
        other.kind == statement::Kind::x509 && allows_usages(other, x509::Usages::client))
      for_clients.push_back(other.name);
    if (!other.acme || other.acme->accounts == AcmeRules::Accounts::any) continue;
    const std::string shared = shared_entry(profile, other, contents);
    if (shared.empty()) continue;
    out.push_back(it + " gives any account names of " + shared + ", for which profile " +
                  other.name + " pins accounts: the front end chooses the profile");
  }
  if (for_clients.empty()) return out;
  out.push_back(it + " takes any ACME account, and root " + profile.root +
                " also signs for clients (" + listed(for_clients) +
                "): some servers take a server's certificate for a client's, so use two roots");
  return out;
}

// Everybody whom select() may meet, with what people call them: the file's persons, and for each
// issuer those who are not in it.
std::vector<std::pair<std::string, std::string>> everybody(const Contents& contents) {
  std::vector<std::pair<std::string, std::string>> out;
  for (const Person& person : contents.persons) out.emplace_back(person.name, person.name);
  for (const oidc::Issuer& issuer : contents.issuers) {
    out.emplace_back(issuer.name + ":", "anyone else with a token of " + issuer.name);
  }
  return out;
}

// Whoever can never leave the name of the profile out, a sentence for each set of profiles that
// stand in each other's way. Empty where everybody may.
std::vector<std::string> must_be_named(const Contents& contents) {
  std::map<std::pair<std::string, statement::Kind>, std::vector<const Profile*>> places;
  for (const Profile& profile : contents.profiles) {
    places[{profile.root, profile.kind}].push_back(&profile);
    for (const std::string& root : profile.later_roots)
      places[{root, profile.kind}].push_back(&profile);
  }
  std::vector<std::string> out;
  for (const auto& [place, profiles] : places) {
    std::map<std::vector<std::string>, std::vector<std::string>> who;  // by names of profiles
    for (const auto& [person, called] : everybody(contents)) {
      std::vector<std::string> candidates;
      std::size_t for_servers = 0;
      std::size_t for_clients = 0;
      for (const Profile* profile : profiles) {
        if (!could_take(*profile, person, contents)) continue;
        candidates.push_back(profile->name);
        if (is_for_login(*profile, contents)) continue;
        if (allows_usages(*profile, x509::Usages::server)) ++for_servers;
        if (allows_usages(*profile, x509::Usages::client)) ++for_clients;
      }
      if (for_servers > 1 || for_clients > 1) who[candidates].push_back(called);
    }
    for (const auto& [names, people] : who) {
      out.push_back(either(people) + " must always name the profile for " +
                    std::string(word(place.second)) + " under the root " + place.first +
                    ": --profile " + either(names));
    }
  }
  return out;
}

// A login asks for one principal and the profile's extensions, and for no critical option.
std::vector<std::string> login_warnings(const Contents& contents) {
  std::vector<std::string> out;
  for (const details::Login& login : contents.logins) {
    const nlohmann::json ssh = contents.profile(login.root, login.profile)->rules->to_json();
    const auto command = ssh.at("force_command").get<std::string>();
    const bool needs_source = ssh.at("source_address").at("required").get<bool>();
    if (!needs_source && (command == "forbidden" || command == "allowed")) continue;
    out.push_back("`quorate login` is refused under profile " + login.profile +
                  ", which requires `" + (needs_source ? "source_address" : "force_command") +
                  "`: give logins a profile without it");
  }
  return out;
}

}  // namespace

std::vector<std::string> erasure_warnings(const Policy& policy, std::uint64_t keep_texts_s) {
  constexpr std::uint64_t request_days = 8;  // it lives for seven days, and is kept a day longer
  std::vector<std::string> out;
  for (const Profile& profile : policy.contents().profiles) {
    const auto* const rules = dynamic_cast<const X509Rules*>(profile.rules.get());
    if (rules == nullptr || rules->max_validity_s <= x509::longest_validity_s) continue;
    const std::uint64_t days =
        (rules->max_validity_s + x509::day_s - 1) / x509::day_s + request_days;
    if (keep_texts_s == 0 || keep_texts_s >= days * x509::day_s) continue;
    out.push_back("node.toml: `keep_texts` is below " + std::to_string(days) +
                  " days, so `quorate revoke PERSON` will miss valid certificates of profile " +
                  profile.name);
  }
  return out;
}

std::vector<std::string> warnings(const Policy& policy) {
  std::vector<std::string> out = policy.contents().warnings;
  std::ranges::move(login_warnings(policy.contents()), std::back_inserter(out));
  std::ranges::move(must_be_named(policy.contents()), std::back_inserter(out));
  for (const Profile& profile : policy.contents().profiles) {
    if (profile.acme)
      std::ranges::move(acme_warnings(profile, policy.contents()), std::back_inserter(out));
    if (!profile.rules) continue;
    if (auto warning = profile.rules->warning(profile)) out.push_back(std::move(*warning));
  }
  return out;
}

}  // namespace quorate::policy
