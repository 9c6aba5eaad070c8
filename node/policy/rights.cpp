// What one person could do under a policy, for the operator who admits them.

#include <algorithm>

#include <nlohmann/json.hpp>

#include "node/policy/format.h"
#include "node/policy/rules.h"
#include "node/policy/selection.h"
#include "platform/text/joined.h"
#include "platform/text/split.h"

namespace quorate::policy {
namespace {

std::string with_name(std::string text, const std::string& person) {
  constexpr std::string_view place = "{person}";
  for (std::size_t at = text.find(place); at != std::string::npos;
       at = text.find(place, at + person.size()))
    text.replace(at, place.size(), person);
  return text;
}

// By the line's label too, so that a principal called `none` is shown.
bool gives_nothing(const std::string& what, const std::string& text) {
  if (what == "extensions" || what == "organizations") return text == "none";
  if (what == "common name")
    return text.starts_with("none, ") && text.find(';') == std::string::npos;
  return (what == "command" && text == "forbidden") || (what == "source" && text == "may be named");
}

// The profile's description, without the lines that say nothing about what somebody gets.
std::vector<std::string> terms_of(const Profile& profile) {
  if (!profile.rules) {
    if (profile.kind != statement::Kind::revocation) return {};
    return {"may revoke any person, key or certificate"};
  }
  std::vector<std::string> terms;
  const std::string description = profile.rules->describe(profile);
  const std::size_t column = entry("", "").size() - 1;
  for (const std::string_view line : split(description, '\n')) {
    if (line.size() <= column) continue;
    std::string what(line.substr(2, column - 2));
    what.erase(what.find_last_not_of(' ') + 1);
    const std::string text(line.substr(column));
    const bool is_detail = what == "subject keys" || what == "key id" || what == "one person";
    if (!is_detail && !gives_nothing(what, text)) terms.push_back(what + " " + text);
  }
  return terms;
}

std::string subject_of(const Profile& profile) {
  std::vector<std::string> roots = {profile.root};
  roots.insert(roots.end(), profile.later_roots.begin(), profile.later_roots.end());
  return std::string(statement::title(profile.kind)) + " of the root " + either(roots) +
         " (profile " + profile.name + ")";
}

std::string ask_in_words(const Profile& profile, const std::string& person,
                         const Contents& contents) {
  std::vector<std::string> terms = terms_of(profile);
  if (profile.acme) terms.emplace_back("only by ACME");
  if (!is_member(person, profile.groups, contents)) {
    terms.push_back("only if an ID token puts them in " + either(profile.groups));
  } else if (takes_token(profile.evidence)) {
    terms.emplace_back("only with an ID token");
  }
  if (const std::string key = with_evidence(profile.evidence); !key.empty())
    terms.push_back("only" + key);
  for (const ApprovalRule& rule : profile.approvals) {
    terms.push_back("after " + std::to_string(rule.count) +
                    (rule.count == 1 ? " approval from " : " approvals from ") +
                    either(rule.groups));
  }
  return subject_of(profile) + (terms.empty() ? "" : ": " + with_name(joined(terms, "; "), person));
}

}  // namespace

Rights rights_of(const Policy& policy, const std::string& person) {
  const Contents& contents = policy.contents();
  Rights rights;
  if (contents.person(person) == nullptr) return rights;
  for (const Profile& profile : contents.profiles) {
    if (is_member(person, profile.groups, contents) || could_take(profile, person, contents))
      rights.asks.push_back(ask_in_words(profile, person, contents));
    const auto has_say = [&](const ApprovalRule& rule) {
      return is_member(person, rule.groups, contents);
    };
    if (std::ranges::any_of(profile.approvals, has_say))
      rights.approves.push_back(subject_of(profile));
  }
  return rights;
}

std::vector<std::string> accounts_by_name(const Policy& policy, const std::string& person,
                                          const std::vector<std::string>& groups) {
  std::vector<std::string> accounts;
  for (const Profile& profile : policy.contents().profiles) {
    if (profile.kind != statement::Kind::ssh_user || !profile.rules ||
        std::ranges::find_first_of(profile.groups, groups) == profile.groups.end())
      continue;
    const nlohmann::json rules = profile.rules->to_json();
    for (const std::string& principal : rules.value("principals", std::vector<std::string>())) {
      if (std::string account = with_name(principal, person); account != principal)
        accounts.push_back(std::move(account));
    }
  }
  return accounts;
}

std::string formatted(const Rights& rights, const std::string& person) {
  std::string out =
      person + (rights.asks.empty() ? " could ask for nothing.\n" : " could ask for:\n");
  for (const std::string& line : rights.asks) out += "  " + line + "\n";
  if (!rights.approves.empty()) out += person + " could approve:\n";
  for (const std::string& line : rights.approves) out += "  " + line + "\n";
  return out;
}

}  // namespace quorate::policy
