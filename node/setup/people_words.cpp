#include "node/setup/people_words.h"

#include <algorithm>
#include <array>
#include <set>

#include "crypto/base/hex.h"
#include "crypto/base/printable.h"
#include "node/policy/format.h"
#include "node/policy/profile.h"
#include "platform/text/joined.h"
#include "proto/statement/identity.h"

namespace quorate::setup {

namespace {

struct RoleMeaning {
  std::string_view word;
  std::string_view meaning;
};
constexpr std::array<RoleMeaning, 5> role_meanings = {{
    {"administrator", "proposes to create, reshare and retire roots"},
    {"node-operator", "ACCEPTS reshares, imports and retirements for this node, as you do"},
    {"operator", "leads ceremonies from their client, and sees who is in each group"},
    {"auditor", "reads this node's whole ledger"},
    {"acme", "brings orders as an ACME front end"},
}};

std::string counted_words(const std::vector<std::string>& words, const std::string& noun) {
  if (words.empty()) return "no " + noun;
  return "the " + noun + (words.size() == 1 ? " " : "s ") + joined(words);
}

}  // namespace

PersonEntry entry_of(const folder::Folder& folder, const std::string& name) {
  const policy::Policy& policy = folder.policy.policy;
  PersonEntry entry;
  entry.name = name;
  entry.groups = policy.groups_of(name);
  std::set<std::string> keys;
  std::set<std::string> roles;
  for (const std::string& key : policy.keys_of(name)) keys.insert(key);
  if (folder.config.people.has(name)) {
    for (const auto& [key, person] : folder.config.people.keys()) {
      if (person == name) keys.insert(key.fingerprint());
    }
  }
  for (const auto role : {config::PersonRole::administrator, config::PersonRole::operator_}) {
    if (folder.config.people.has_role(name, role)) roles.insert(role_word(role));
  }
  for (const config::Client& client : folder.config.clients) {
    if (client.person != name) continue;
    entry.clients.push_back(to_hex(client.identity.bytes()));
    for (const config::ClientRole role : client.roles) roles.emplace(config::name(role));
  }
  if (const config::PersonFile* person = folder.person(name)) {
    entry.kind = card::name(person->kind);
    entry.file = folder::person_path(name);
  }
  entry.keys.assign(keys.begin(), keys.end());
  entry.roles.assign(roles.begin(), roles.end());
  return entry;
}

std::vector<PersonEntry> everybody(const folder::Folder& folder) {
  std::set<std::string> names = folder.config.people.names();
  for (const config::PersonFile& person : folder.people) names.insert(person.name);
  for (const policy::Person& person : folder.policy.policy.contents().persons)
    names.insert(person.name);
  for (const config::Client& client : folder.config.clients) {
    if (!client.person.empty()) names.insert(client.person);
  }
  std::vector<PersonEntry> entries;
  entries.reserve(names.size());
  for (const std::string& name : names) entries.push_back(entry_of(folder, name));
  return entries;
}

bool is_by_hand(const folder::Folder& folder, const config::Client& client) {
  const config::PersonFile* person = folder.person(client.person);
  return person == nullptr || std::ranges::count(person->clients, client.identity,
                                                 &config::PersonFile::Client::identity) == 0;
}

std::string role_word(config::PersonRole role) {
  return role == config::PersonRole::operator_ ? "node-operator" : std::string(config::name(role));
}

std::string short_identity(const ed25519::Point& identity) {
  return to_hex(identity.bytes()).substr(0, 16);
}

std::string groups_and_roles(const PersonEntry& entry) {
  return counted_words(entry.groups, "group") + " and " + counted_words(entry.roles, "role");
}

std::string rights_in_words(const folder::Folder& folder, const std::string& name) {
  const PersonEntry entry = entry_of(folder, name);
  std::string words = name + " has " + groups_and_roles(entry) + ".\n";
  for (const RoleMeaning& role : role_meanings) {
    if (std::ranges::count(entry.roles, role.word) == 0) continue;
    words.append("  ").append(role.word).append(": ").append(role.meaning) += '\n';
  }
  return words + policy::formatted(policy::rights_of(folder.policy.policy, name), name);
}

std::optional<std::string> system_account(const folder::Folder& folder, const std::string& name,
                                          const std::vector<std::string>& groups) {
  for (const std::string& account : policy::accounts_by_name(folder.policy.policy, name, groups)) {
    if (subject::is_system_account(account)) return account;
  }
  return std::nullopt;
}

std::string proofs_in_words(const folder::Folder& folder, const PersonEntry& entry) {
  std::string words = entry.name + "\n";
  for (const std::string& key : entry.keys) words += "  key      " + key + "\n";
  for (const std::string& client : entry.clients) words += "  client   " + client + "\n";
  if (const policy::Person* person = folder.policy.policy.contents().person(entry.name)) {
    for (const policy::Subject& one : person->subjects)
      words += "  subject  " + printable(one.subject) + " at " + one.issuer + "\n";
    for (const std::string& account : person->accounts)
      words += "  acme     " + printable(account) + "\n";
  }
  return words;
}

std::string people_table(const std::vector<PersonEntry>& people) {
  using Row = std::array<std::string, 6>;
  std::vector<Row> rows = {Row{"NAME", "KIND", "KEYS", "CLIENTS", "GROUPS", "ROLES"}};
  for (const PersonEntry& one : people) {
    rows.push_back({one.name, one.kind.empty() ? "by hand" : one.kind,
                    std::to_string(one.keys.size()), std::to_string(one.clients.size()),
                    joined_or(one.groups, "-"), joined_or(one.roles, "-")});
  }
  std::array<std::size_t, 6> widths{};
  for (const Row& row : rows) {
    for (std::size_t i = 0; i < row.size(); ++i) widths[i] = std::max(widths[i], row[i].size());
  }
  std::string table;
  for (const Row& row : rows) {
    for (std::size_t i = 0; i + 1 < row.size(); ++i)
      table.append(row[i]).append(widths[i] + 2 - row[i].size(), ' ');
    table.append(row.back()) += '\n';
  }
  return table;
}

}  // namespace quorate::setup
