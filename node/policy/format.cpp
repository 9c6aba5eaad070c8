#include "node/policy/format.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <set>

#include "crypto/base/hex.h"
#include "crypto/base/printable.h"
#include "node/policy/acme_rules.h"
#include "node/policy/load.h"
#include "node/policy/rules.h"
#include "node/policy/selection.h"
#include "platform/text/calendar.h"
#include "platform/text/strings.h"
#include "proto/encoding/labelled.h"
#include "proto/encoding/layout.h"

namespace quorate::policy {

using nlohmann::json;

namespace {

std::string whom(const ClaimRule& rule, const Contents& contents) {
  if (rule.tests.front().match == ClaimTest::Match::exactly) {
    const ClaimTest& only = rule.tests.front();
    return "anyone whom " + rule.issuer + " puts in " + only.value +
           (only.claim == "groups" ? "" : " (" + only.claim + ")");
  }
  std::string out =
      (contents.names_people(rule.issuer) ? "anyone with a token of " : "any job of ") +
      rule.issuer + " whose";
  for (const ClaimTest& test : rule.tests) {
    out += (&test == &rule.tests.front() ? " " : " and ") + printable(test.claim) + " is " +
           test.value;
  }
  return out;
}

// Everybody in the groups: persons by name, and whomever a provider puts there.
std::vector<std::string> people_of(const std::vector<std::string>& groups,
                                   const Contents& contents) {
  std::vector<std::string> out;
  std::set<std::string> seen;
  const auto add = [&](const std::string& value) {
    if (seen.insert(value).second) out.push_back(value);
  };
  for (const std::string& name : groups) {
    for (const std::string& member : contents.group(name)->members) add(member);
  }
  for (const std::string& name : groups) {
    for (const ClaimRule& rule : contents.group(name)->claims) add(whom(rule, contents));
  }
  return out;
}

std::string requester_evidence(Evidence evidence) {
  switch (evidence) {
    case Evidence::key: return "";
    case Evidence::key_touch:
    case Evidence::key_verified: return ", each" + with_evidence(evidence);
    case Evidence::oidc: return ", each with an ID token";
    case Evidence::key_and_oidc: return ", each with a key and an ID token";
  }
  return {};
}

std::string subscribers(const Profile& profile, const Contents& contents) {
  std::vector<std::string> people;
  for (const Person& person : contents.persons) {
    if (!person.accounts.empty() && is_member(person.name, profile.groups, contents))
      people.push_back(person.name);
  }
  return (profile.groups.empty() ? "any ACME account" : "an ACME account of " + either(people)) +
         " that proves control of each name";
}

std::string takes(const Profile& profile, const Contents& contents) {
  if (profile.acme) return subscribers(profile, contents);
  std::string out =
      either(people_of(profile.groups, contents)) + requester_evidence(profile.evidence);
  if (profile.client) out += " of the client " + profile.client->id;
  for (const ApprovalRule& rule : profile.approvals) {
    std::vector<std::string> people;
    for (const Person& person : contents.persons) {
      if (is_member(person.name, rule.groups, contents)) people.push_back(person.name);
    }
    out += "; plus " + std::to_string(rule.count) +
           (rule.count == 1 ? " approval by " : " approvals by ") + either(people) +
           with_evidence(rule.evidence) + ", at most " + format_duration(rule.within_s) + " old";
  }
  return out;
}

std::string format_limits(const Profile& profile) {
  const auto rate = [](const Rate& limit) {
    return std::to_string(limit.count) + " in " + format_duration(limit.seconds);
  };
  std::string out;
  if (profile.acme) out += entry("each name", rate(profile.acme->per_name));
  if (profile.per_requester) out += entry("each person", rate(*profile.per_requester));
  if (profile.per_profile) out += entry("in all", rate(*profile.per_profile));
  if (!profile.hours.empty()) out += entry("hours", listed(texts_of(profile.hours)));
  return out;
}

std::string format_profile(const Profile& profile, const Contents& contents) {
  std::string out = profile.name + ": " + std::string(statement_keyword(profile.kind)) +
                    " under the root " + profile.root + "\n" +
                    entry("takes", takes(profile, contents));
  if (!profile.later_roots.empty()) out += entry("also under", listed(profile.later_roots));
  if (profile.rules) out += profile.rules->describe(profile);
  out += profile.acme ? describe_acme(*profile.acme)
                      : entry("requests", "live at most " + format_duration(profile.ttl_s));
  if (profile.needs_fresh_list) out += entry("revocation", "needs a list that is not overdue");
  return out + format_limits(profile) + entry("hash", to_hex(profile.hash));
}

// Goes down into objects that both have, and names what differs by its path.
void compare(const std::string& path, const json& before, const json& after,
             std::vector<std::string>& out) {
  if (before == after) return;
  if (path.ends_with(".members") || path.ends_with(".keys")) {
    // Their order depends on the files in which they stand, and means nothing.
    if (before.is_array() && after.is_array() &&
        before.get<std::set<json>>() == after.get<std::set<json>>())
      return;
  }
  if (before.is_object() && after.is_object()) {
    for (const auto& [key, value] : before.items()) {
      compare(path + "." + key, value, after.contains(key) ? after.at(key) : json(), out);
    }
    for (const auto& [key, value] : after.items()) {
      if (!before.contains(key)) compare(path + "." + key, json(), value, out);
    }
    return;
  }
  const auto to_text = [](const json& value) { return value.is_null() ? "none" : value.dump(); };
  out.push_back(path + ": " + to_text(before) + " -> " + to_text(after));
}

// By name, so that another order of sections is no difference.
json by_name(const json& list) {
  json out = json::object();
  for (const json& item : list) out[item.at("name").get<std::string>()] = item;
  return out;
}

void compare_named(const std::string& noun, const json& before, const json& after,
                   std::vector<std::string>& out) {
  for (const auto& [name, value] : before.items()) {
    if (!after.contains(name)) {
      out.push_back(noun + " " + name + ": removed");
    } else {
      compare(noun + " " + name, value, after.at(name), out);
    }
  }
  for (const auto& [name, value] : after.items()) {
    if (!before.contains(name)) out.push_back(noun + " " + name + ": added");
  }
}

json profiles_of(const Contents& contents) {
  json out = json::object();
  for (const Profile& profile : contents.profiles) {
    json object = json::parse(canonical_json(profile));
    object["root"] = profile.root;
    out[profile.name] = std::move(object);
  }
  return out;
}

std::string with_name(std::string text, const std::string& name, const Contents& contents) {
  const Person* const person = contents.person(name);
  replace_all(text, "{account}", person == nullptr ? name : person->own_account);
  replace_all(text, "{person}", name);
  return text;
}

// By the line's label too, so that a principal called `none` is shown.
bool gives_nothing(const std::string& label, const std::string& text) {
  if (label == "extensions" || label == "organizations") return text == "none";
  if (label == "common name")
    return text.starts_with("none, ") && text.find(';') == std::string::npos;
  return (label == "command" && text == "forbidden") ||
         (label == "source" && text == "may be named");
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
    std::string label(line.substr(2, column - 2));
    label.erase(label.find_last_not_of(' ') + 1);
    const std::string text(line.substr(column));
    const bool is_detail = label == "subject keys" || label == "key id" || label == "one person";
    if (!is_detail && !gives_nothing(label, text)) terms.push_back(label + " " + text);
  }
  return terms;
}

std::string subject_of(const Profile& profile) {
  std::vector<std::string> roots = {profile.root};
  roots.insert(roots.end(), profile.later_roots.begin(), profile.later_roots.end());
  return std::string(statement::title(profile.kind)) + " of the root " + either(roots) +
         " (profile " + profile.name + ")";
}

std::string request_as_text(const Profile& profile, const std::string& person,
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
  return subject_of(profile) +
         (terms.empty() ? "" : ": " + with_name(joined(terms, "; "), person, contents));
}

using ByteSet = std::set<Bytes>;

void write_set(encoding::Writer& out, const ByteSet& items) {
  out.u32(static_cast<std::uint32_t>(items.size()));
  for (const Bytes& item : items) out.blob(item);
}

// By its URL, since each operator chooses his own name for it.
encoding::Writer begin_with_issuer(const std::string& name, const Contents& contents) {
  const oidc::Issuer& issuer = *contents.issuer(name);
  encoding::Writer out;
  out.blob(bytes_of(issuer.identifier)).u8(issuer.binding == oidc::Binding::audience ? 1 : 0);
  return out;
}

Bytes member_bytes(const Person& person, const Contents& contents) {
  ByteSet keys;
  for (const ssh::PublicKey& key : person.keys) keys.insert(key.blob());
  ByteSet subjects;
  for (const Subject& subject : person.subjects)
    subjects.insert(
        begin_with_issuer(subject.issuer, contents).blob(bytes_of(subject.subject)).bytes());
  ByteSet accounts;
  for (const std::string& thumb : person.accounts) accounts.emplace(thumb.begin(), thumb.end());
  encoding::Writer out;
  out.str(person.name);
  write_set(out, keys);
  write_set(out, subjects);
  write_set(out, accounts);
  return std::move(out).bytes();
}

Bytes rule_bytes(const ClaimRule& rule, const Contents& contents) {
  ByteSet tests;
  for (const ClaimTest& test : rule.tests) {
    // A pattern without a star means the same as an exact value.
    const bool is_pattern =
        test.match == ClaimTest::Match::as_pattern && test.value.find('*') != std::string::npos;
    encoding::Writer encoded;
    encoded.blob(bytes_of(test.claim)).blob(bytes_of(test.value)).u8(is_pattern ? 1 : 0);
    tests.insert(std::move(encoded).bytes());
  }
  encoding::Writer out = begin_with_issuer(rule.issuer, contents);
  write_set(out, tests);
  return std::move(out).bytes();
}

wire::GroupDigest digest_of(const Group& group, const Contents& contents) {
  ByteSet members;
  for (const std::string& member : group.members)
    members.insert(member_bytes(*contents.person(member), contents));
  ByteSet rules;
  for (const ClaimRule& rule : group.claims) rules.insert(rule_bytes(rule, contents));
  encoding::Writer out;
  write_set(out, members);
  write_set(out, rules);
  return {group.name,
          encoding::hash("group", out.bytes()),
          {group.member_set.begin(), group.member_set.end()}};
}

}  // namespace

std::string formatted(const Policy& policy) {
  const Contents& contents = policy.contents();
  std::string out;
  for (const Profile& profile : contents.profiles) {
    out += (out.empty() ? "" : "\n") + format_profile(profile, contents);
  }
  if (out.empty()) return "No profile: this node signs nothing.\n";
  for (const auto& [issuer, login] : contents.login_rules) {
    out += "\n`quorate login` with " + issuer + " asks under the profile " + login.profile +
           (login.admits_guests ? "; clients that nobody admitted may connect for it.\n"
                                : "; only admitted clients may connect.\n");
  }
  for (const wire::Successor& successor : contents.successors) {
    out += "\nThe root " + successor.by + " replaces " + successor.root +
           (successor.renewals_from == 0
                ? "; no date is set for renewals to move over.\n"
                : "; renewals move over from " + text::utc(successor.renewals_from) + ".\n");
  }
  return out;
}

// What distinguishes two policies by meaning: over their canonical JSON, so that no key is missed.

std::vector<std::string> differences(const Policy& before, const Policy& after) {
  std::vector<std::string> out;
  const json people_before = json::parse(canonical_people(before.contents()));
  const json people_after = json::parse(canonical_people(after.contents()));
  struct Part {
    const char* key;
    const char* what;
  };
  for (const Part part : {Part{"persons", "person"}, {"groups", "group"}, {"issuers", "issuer"}}) {
    compare_named(part.what, by_name(people_before.at(part.key)),
                  by_name(people_after.at(part.key)), out);
  }
  compare_named("successor of", by_name(people_before.value("successors", json::array())),
                by_name(people_after.value("successors", json::array())), out);
  compare_named("profile", profiles_of(before.contents()), profiles_of(after.contents()), out);
  return out;
}

// What one person could do under a policy, for the operator who admits them.

Rights rights_of(const Policy& policy, const std::string& person) {
  const Contents& contents = policy.contents();
  Rights rights;
  if (contents.person(person) == nullptr) return rights;
  for (const Profile& profile : contents.profiles) {
    if (is_member(person, profile.groups, contents) || could_take(profile, person, contents))
      rights.calls.push_back(request_as_text(profile, person, contents));
    const auto is_approver_in = [&](const ApprovalRule& rule) {
      return is_member(person, rule.groups, contents);
    };
    if (std::ranges::any_of(profile.approvals, is_approver_in))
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
      if (std::string account = with_name(principal, person, policy.contents());
          account != principal)
        accounts.push_back(std::move(account));
    }
  }
  return accounts;
}

std::string formatted(const Rights& rights, const std::string& person) {
  std::string out =
      person + (rights.calls.empty() ? " could ask for nothing.\n" : " could ask for:\n");
  for (const std::string& line : rights.calls) out += "  " + line + "\n";
  if (!rights.approves.empty()) out += person + " could approve:\n";
  for (const std::string& line : rights.approves) out += "  " + line + "\n";
  return out;
}

std::string initial_text() {
  std::string kinds;
  for (const std::string_view kind : kind_names()) kinds.append(" ").append(kind);
  return R"(# This file says what this node signs, and for whom. The node refuses whatever no profile allows, so
# it signs nothing until you add one. Every operator writes their own file.
# `quorate-node policy check DIR` shows what it allows; docs/reference/settings/policy.md lists every key.
version = 1

# [[group]]                    # `quorate-node admit DIR CARD --group engineers` adds a member
# name = "engineers"
#
# [[profile]]
# name = "engineer-ssh"
# root = "ssh-users"
# statement = "ssh-user"
#   # or another of:)" +
         kinds +
         R"(
# requester = { groups = ["engineers"] }
# [profile.ssh]
# principals = ["{person}", "deploy"]
# max_validity = "24h"
#
# [[profile]]
# name = "release-files"
# root = "files"
# statement = "file"
# requester = { groups = ["engineers"] }
# [profile.file]
# namespaces = ["file", "git"]
)";
}

// What a node tells of its profiles and groups, so that clients can name those that differ between
// nodes. docs/protocol/ledger.md, "The group's hash", has the layout.

void compute_digests(Contents& contents) {
  contents.profile_digests.clear();
  contents.group_digests.reset();
  for (const Profile& profile : contents.profiles)
    contents.profile_digests.push_back({profile.name, profile.root, profile.hash});
  std::ranges::sort(contents.profile_digests, {}, &wire::ProfileDigest::name);
  contents.profile_digests.resize(std::min(contents.profile_digests.size(), wire::max_digests));
}

const std::vector<wire::GroupDigest>& Policy::group_digests() const {
  if (contents_->group_digests) return *contents_->group_digests;
  std::vector<wire::GroupDigest>& digests = contents_->group_digests.emplace();
  for (const auto& [name, index] : contents_->group_indexes) {
    if (digests.size() == wire::max_digests) break;
    digests.push_back(digest_of(contents_->groups[index], *contents_));
  }
  return digests;
}

}  // namespace quorate::policy
