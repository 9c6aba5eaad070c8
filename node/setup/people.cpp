#include "node/setup/people.h"

#include <algorithm>
#include <array>
#include <map>

#include "crypto/base/hex.h"
#include "crypto/base/printable.h"
#include "node/policy/format.h"
#include "node/policy/profile.h"
#include "platform/text/settings.h"
#include "platform/text/strings.h"
#include "proto/statement/evidence.h"

namespace quorate::setup {

using config::PersonFile;

namespace {

struct RoleMeaning {
  std::string_view role_name;
  std::string_view meaning;
};
constexpr std::array<RoleMeaning, 5> role_meanings = {{
    {"administrator", "proposes to create, reshare and retire roots"},
    {"node-operator", "ACCEPTS reshares, imports and retirements for this node, as you do"},
    {"operator", "leads ceremonies from their client, and sees who is in each group"},
    {"auditor", "reads this node's whole ledger"},
    {"acme", "submits orders as an ACME front end"},
}};

std::string format_counted(const std::vector<std::string>& items, const std::string& noun) {
  if (items.empty()) return "no " + noun;
  return "the " + noun + (items.size() == 1 ? " " : "s ") + joined(items);
}

// The first 16 hex digits.
std::string short_identity(const ed25519::Point& identity) {
  return to_hex(identity.bytes()).substr(0, 16);
}

// "the groups admins, engineers and the role auditor"
std::string groups_and_roles(const PersonEntry& entry) {
  return format_counted(entry.groups, "group") + " and " + format_counted(entry.roles, "role");
}

// A key's comment names the clients whose cards brought it, so that a laptop can be dismissed
// whole.
std::string client_mark(const ed25519::Point& identity) {
  return "client:" + short_identity(identity);
}

bool came_with(const PersonFile::Key& key, const PersonFile::Client& client) {
  return key.comment.find(client_mark(client.identity)) != std::string::npos;
}

bool brings_nothing_new(const wire::PersonCard& card, const PersonFile& person) {
  return std::ranges::count(person.clients, card.identity, &PersonFile::Client::identity) > 0 &&
         std::ranges::all_of(card.keys, [&](const ssh::PublicKey& key) {
           return std::ranges::count(person.keys, key, &PersonFile::Key::key) > 0;
         });
}

std::vector<std::string> person_sections(const setup::Folder& now, const std::string& name) {
  std::vector<std::string> locations;
  for (const auto& [path, text] : now.texts) {
    if (path.starts_with(people_folder)) continue;
    Result<settings::Section> file = settings::Section::parse(text, path);
    if (!file) continue;
    Result<std::vector<settings::Section>> persons =
        file->sections("person", settings::max_section_count);
    if (!persons) continue;
    for (settings::Section& person : *persons) {
      if (person.text("name") == name)
        locations.push_back(path + ":" + std::to_string(person.line()));
    }
  }
  return locations;
}

Status check_not_by_hand(const setup::Folder& now, const std::string& name) {
  const bool may_be = now.policy.policy.has_person(name) || now.config.people.has(name);
  if (now.person(name) != nullptr || !may_be) return Done{};
  return fail(Code::usage, name + " is written by hand at " + joined(person_sections(now, name)) +
                               ". Edit that and run `quorate-node reload DIR`, or delete it "
                               "there and admit their card");
}

void take_card(const wire::PersonCard& card, SecondCard second, PersonFile& person) {
  std::set<config::ClientRole> roles;
  for (const PersonFile::Client& client : person.clients)
    roles.insert(client.roles.begin(), client.roles.end());
  if (second == SecondCard::replace) {
    std::erase_if(person.keys, [&](const auto& existing) {
      return std::ranges::count(card.keys, existing.key) == 0;
    });
    std::erase_if(person.clients,
                  [&](const auto& existing) { return existing.identity != card.identity; });
  }
  if (std::ranges::count(person.clients, card.identity, &PersonFile::Client::identity) == 0)
    person.clients.push_back({card.identity, roles});
  const std::string mark = client_mark(card.identity);
  for (const ssh::PublicKey& key : card.keys) {
    const auto existing = std::ranges::find(person.keys, key, &PersonFile::Key::key);
    if (existing == person.keys.end()) {
      person.keys.push_back({key, mark});
    } else if (existing->comment.find(mark) == std::string::npos) {
      existing->comment += (existing->comment.empty() ? "" : " ") + mark;
    }
  }
}

std::string card_lines(const wire::PersonCard& card) {
  std::string lines = "The card of " + card.name + ", a " + std::string(name(card.kind)) +
                      "\n  check code  " + wire::check_code(card) +
                      "   (ask the sender to read it out to you)\n";
  for (const ssh::PublicKey& key : card.keys) lines += "  key         " + key.fingerprint() + "\n";
  return lines;
}

std::string second_card_lines(const setup::Folder& now, const PersonFile& person,
                              SecondCard second) {
  std::string lines = "  WARNING     This is a SECOND card under the name " + person.name +
                      ". Whoever made it gets ALL rights of " + person.name + ":\n              " +
                      groups_and_roles(entry_of(now, person.name)) + "\n";
  if (second == SecondCard::add) lines += "              The earlier keys and clients stay.\n";
  return lines;
}

// What `--replace` takes away.
std::string replaced_lines(const wire::PersonCard& card, const PersonFile& person) {
  std::string lines;
  for (const PersonFile::Key& existing : person.keys) {
    if (std::ranges::count(card.keys, existing.key) > 0) continue;
    lines += "  removes     the key " + existing.key.fingerprint() +
             "; its certificates stay valid until `quorate revoke`\n";
  }
  for (const PersonFile::Client& existing : person.clients) {
    if (existing.identity != card.identity)
      lines += "  removes     the client " + short_identity(existing.identity) + "\n";
  }
  return lines;
}

Status grant(const Grants& grants, PersonFile& person) {
  if (!grants.client_roles.empty() && person.clients.empty()) {
    return fail(Code::usage, person.name +
                                 " has no client here, so there is nothing to give that role to; "
                                 "admit the card that `quorate join` prints");
  }
  for (const std::string& group : grants.groups) {
    if (std::ranges::count(person.groups, group, &PersonFile::LocatedText::text) == 0)
      person.groups.push_back({group});
  }
  person.roles.insert(grants.person_roles.begin(), grants.person_roles.end());
  for (PersonFile::Client& client : person.clients)
    client.roles.insert(grants.client_roles.begin(), grants.client_roles.end());
  return Done{};
}

// A card's author chooses its name. A second card gets the account too.
Status check_account(const setup::Folder& now, const PersonFile& person) {
  std::vector<std::string> groups = now.policy.policy.groups_of(person.name);
  for (const PersonFile::LocatedText& group : person.groups) groups.push_back(group.text);
  const std::optional<std::string> account = system_account(now, person.name, groups);
  if (!account) return Done{};
  return fail(Code::usage, "under the name " + person.name +
                               ", they could log in to the system account " + *account +
                               " on every server. Have them join under another name. If you do "
                               "mean it, use `quorate-node admit` with --system-account");
}

// Each person has a file. After a crash between two of them, the key would be in both.
Status check_nothing_moves(const setup::Folder& now, const std::vector<wire::PersonCard>& cards) {
  for (const wire::PersonCard& other : cards) {
    const PersonFile* holder = now.person(other.name);
    if (holder == nullptr) continue;
    const auto is_held = [&](const ssh::PublicKey& key) {
      return std::ranges::count(holder->keys, key, &PersonFile::Key::key) > 0;
    };
    for (const wire::PersonCard& card : cards) {
      if (card.name == other.name) continue;
      if (std::ranges::any_of(card.keys, is_held) ||
          std::ranges::count(holder->clients, card.identity, &PersonFile::Client::identity) > 0) {
        return fail(Code::usage,
                    "the card of " + card.name + " has a key or client of " + other.name +
                        ". Admit the two cards in separate commands, and take it from " +
                        other.name + " first");
      }
    }
  }
  return Done{};
}

// An unchanged person keeps the file, with the comments that somebody wrote into it.
void note_change(const setup::Folder& now, const PersonFile& person, setup::Changes& changes) {
  const PersonFile* before = now.person(person.name);
  std::string text = setup::format(person);
  if (before == nullptr || setup::format(*before) != text)
    changes[person_path(person.name)] = std::move(text);
}

void take_away(const Dismissal& dismissal, PersonFile& person, std::set<std::string>& found,
               Dismissed& out) {
  const auto report = [&](const std::string& change) {
    out.done += person.name + " " + change + ".\n";
  };
  std::vector<PersonFile::Key> lost;
  std::erase_if(person.keys, [&](const PersonFile::Key& key) {
    const std::string fingerprint = key.key.fingerprint();
    if (std::ranges::count(dismissal.keys, fingerprint) == 0) return false;
    found.insert(fingerprint);
    lost.push_back(key);
    out.lost_keys.push_back(key.key.line(person.name));
    report("loses the key " + fingerprint);
    return true;
  });
  std::erase_if(person.clients, [&](const PersonFile::Client& client) {
    const auto is_its = [&](const PersonFile::Key& key) { return came_with(key, client); };
    bool goes = std::ranges::any_of(lost, is_its) && std::ranges::none_of(person.keys, is_its);
    for (const std::string& typed : dismissal.clients) {
      if (typed.size() < 8 || !to_hex(client.identity.bytes()).starts_with(typed)) continue;
      found.insert(typed);
      goes = true;
    }
    if (goes) report("loses the client " + short_identity(client.identity));
    return goes;
  });
  const Grants& grants = dismissal.grants;
  std::erase_if(person.groups, [&](const PersonFile::LocatedText& group) {
    const bool goes = std::ranges::count(grants.groups, group.text) > 0;
    if (goes) report("leaves the group " + group.text);
    return goes;
  });
  for (const config::PersonRole role : grants.person_roles) {
    if (person.roles.erase(role) > 0) report("loses the role " + role_label(role));
  }
  for (const config::ClientRole role : grants.client_roles) {
    std::size_t erased = 0;
    for (PersonFile::Client& client : person.clients) erased += client.roles.erase(role);
    if (erased > 0) report("loses the role " + std::string(name(role)));
  }
}

// "policy.toml:30" where the group's own `members` name the person.
std::optional<std::string> member_by_hand(const setup::Folder& now, const std::string& group,
                                          const std::string& name) {
  for (const auto& [path, text] : now.texts) {
    if (!path.starts_with("policy")) continue;
    Result<settings::Section> file = settings::Section::parse(text, path);
    if (!file) continue;
    Result<std::vector<settings::Section>> groups = file->sections("group");
    if (!groups) continue;
    for (settings::Section& section : *groups) {
      if (section.text("name") != group) continue;
      for (const auto& member : section.items("members").value_or(std::vector<settings::Item>())) {
        if (member.text == name) return path + ":" + std::to_string(member.line);
      }
    }
  }
  return std::nullopt;
}

// What a partial dismissal names and can't take away, because a file outside people.d gives it.
void note_what_stays(const setup::Folder& now, const Grants& grants, const std::string& person,
                     std::vector<std::string>& left) {
  const std::string advice = ". Edit that, and run `quorate-node reload DIR`";
  for (const std::string& group : grants.groups) {
    if (const auto location = member_by_hand(now, group, person))
      left.push_back(person + " stays in " + group + ", whose `members` name them at " + *location +
                     advice);
  }
  for (const config::Client& client : now.config.clients) {
    if (client.person != person || !is_by_hand(now, client)) continue;
    for (const config::ClientRole role : grants.client_roles) {
      if (!client.roles.contains(role)) continue;
      left.push_back(person + " keeps the role " + std::string(name(role)) + " by the client at " +
                     client.location + advice);
    }
  }
}

// What node.toml and people.d give one person.
struct Configured {
  std::set<std::string> keys;
  std::vector<const config::Client*> clients;
};

// Of `only`, or of everybody if that is null.
std::map<std::string, Configured> configured_people(const setup::Folder& folder,
                                                    const std::string* only) {
  std::map<std::string, Configured> people;
  for (const auto& [key, person] : folder.config.people.keys()) {
    if (only == nullptr || person == *only) people[person].keys.insert(key.fingerprint());
  }
  for (const config::Client& client : folder.config.clients) {
    if (only == nullptr || client.person == *only) people[client.person].clients.push_back(&client);
  }
  return people;
}

PersonEntry make_entry(const setup::Folder& folder, const std::string& name,
                       const Configured& configured) {
  const policy::Policy& policy = folder.policy.policy;
  PersonEntry entry;
  entry.name = name;
  entry.groups = policy.groups_of(name);
  std::set<std::string> keys = configured.keys;
  std::set<std::string> roles;
  for (const std::string& key : policy.keys_of(name)) keys.insert(key);
  for (const auto role : {config::PersonRole::administrator, config::PersonRole::operator_}) {
    if (folder.config.people.has_role(name, role)) roles.insert(role_label(role));
  }
  for (const config::Client* client : configured.clients) {
    entry.clients.push_back(to_hex(client->identity.bytes()));
    for (const config::ClientRole role : client->roles) roles.emplace(config::name(role));
  }
  if (const config::PersonFile* person = folder.person(name)) {
    entry.kind = wire::name(person->kind);
    entry.file = person_path(name);
  }
  entry.keys.assign(keys.begin(), keys.end());
  entry.roles.assign(roles.begin(), roles.end());
  return entry;
}

}  // namespace

PersonEntry entry_of(const setup::Folder& folder, const std::string& name) {
  return make_entry(folder, name, configured_people(folder, &name)[name]);
}

std::vector<PersonEntry> everybody(const setup::Folder& folder) {
  std::set<std::string> names = folder.config.people.names();
  for (const config::PersonFile& person : folder.people) names.insert(person.name);
  for (const policy::Person& person : folder.policy.policy.contents().persons)
    names.insert(person.name);
  for (const config::Client& client : folder.config.clients) {
    if (!client.person.empty()) names.insert(client.person);
  }
  std::vector<PersonEntry> entries;
  entries.reserve(names.size());
  auto configured = configured_people(folder, nullptr);
  for (const std::string& name : names)
    entries.push_back(make_entry(folder, name, configured[name]));
  return entries;
}

bool is_by_hand(const setup::Folder& folder, const config::Client& client) {
  const config::PersonFile* person = folder.person(client.person);
  return person == nullptr || std::ranges::count(person->clients, client.identity,
                                                 &config::PersonFile::Client::identity) == 0;
}

std::string role_label(config::PersonRole role) {
  return role == config::PersonRole::operator_ ? "node-operator" : std::string(config::name(role));
}

std::string format_roles(const setup::Folder& folder, const std::string& name) {
  const PersonEntry entry = entry_of(folder, name);
  std::string text = name + " has " + groups_and_roles(entry) + ".\n";
  for (const RoleMeaning& role : role_meanings) {
    if (std::ranges::count(entry.roles, role.role_name) == 0) continue;
    text.append("  ").append(role.role_name).append(": ").append(role.meaning) += '\n';
  }
  return text;
}

std::string format_rights(const setup::Folder& folder, const std::string& name) {
  return format_roles(folder, name) +
         policy::formatted(policy::rights_of(folder.policy.policy, name), name);
}

std::optional<std::string> system_account(const setup::Folder& folder, const std::string& name,
                                          const std::vector<std::string>& groups) {
  for (const std::string& account : policy::accounts_by_name(folder.policy.policy, name, groups)) {
    if (statement::is_system_account(account)) return account;
  }
  return std::nullopt;
}

std::string format_proofs(const setup::Folder& folder, const PersonEntry& entry) {
  std::string text = entry.name + "\n";
  for (const std::string& key : entry.keys) text += "  key      " + key + "\n";
  for (const std::string& client : entry.clients) text += "  client   " + client + "\n";
  if (const policy::Person* person = folder.policy.policy.contents().person(entry.name)) {
    for (const policy::Subject& subject : person->subjects)
      text += "  subject  " + printable(subject.subject) + " at " + subject.issuer + "\n";
    for (const std::string& account : person->accounts)
      text += "  acme     " + printable(account) + "\n";
  }
  return text;
}

std::string people_table(const std::vector<PersonEntry>& people) {
  using Row = std::array<std::string, 6>;
  std::vector<Row> rows = {Row{"NAME", "KIND", "KEYS", "CLIENTS", "GROUPS", "ROLES"}};
  for (const PersonEntry& entry : people) {
    rows.push_back({entry.name, entry.kind.empty() ? "by hand" : entry.kind,
                    std::to_string(entry.keys.size()), std::to_string(entry.clients.size()),
                    joined_or(entry.groups, "-"), joined_or(entry.roles, "-")});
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

Result<Grants> grants_as_typed(const setup::Folder& now, const std::vector<std::string>& groups,
                               const std::vector<std::string>& roles) {
  Grants grants{groups};
  settings::NameList known;
  for (const policy::Group& group : now.policy.policy.contents().groups)
    known.emplace_back(group.name);
  for (const std::string& group : groups) {
    if (std::ranges::count(known, std::string_view(group)) > 0) continue;
    return fail(Code::usage, "the policy has no group `" + printable(group) + "`; it has " +
                                 joined_or(known,
                                           "none: add a [[group]] to policy.toml, or use `quorate "
                                           "admit` if the nodes share their people") +
                                 settings::did_you_mean(group, known));
  }
  for (const std::string& role : roles) {
    if (const auto of_client = config::client_role_of(role)) {
      grants.client_roles.insert(*of_client);
    } else if (role == role_label(config::PersonRole::administrator)) {
      grants.person_roles.insert(config::PersonRole::administrator);
    } else if (role == role_label(config::PersonRole::operator_)) {
      grants.person_roles.insert(config::PersonRole::operator_);
    } else {
      return fail(Code::usage, "there is no role `" + printable(role) +
                                   "`; expected administrator, operator, auditor, acme or "
                                   "node-operator");
    }
  }
  return grants;
}

Result<Admitted> admit(const setup::Folder& now, const Admission& admission) {
  QUORATE_CHECK(check_nothing_moves(now, admission.cards));
  Admitted out;
  std::map<std::string, PersonFile> people;
  std::map<std::string, const wire::PersonCard*> seen;
  for (const wire::PersonCard& card : admission.cards) {
    QUORATE_CHECK(check_not_by_hand(now, card.name));
    if (const auto [first, is_new] = seen.emplace(card.name, &card); !is_new) {
      if (*first->second == card) continue;
      return fail(Code::usage, "two of the cards have the name " + card.name +
                                   "; admit one, and then the other with --add");
    }
    const PersonFile* known = now.person(card.name);
    PersonFile person = known != nullptr ? *known : PersonFile{card.name, card.kind};
    std::string lines = card_lines(card);
    if (known != nullptr && !brings_nothing_new(card, *known)) {
      lines += second_card_lines(now, *known, admission.second_card);
      if (admission.second_card == SecondCard::refuse) {
        return fail(Code::usage,
                    "this node knows " + card.name + " already, by another card.\n" + lines +
                        "If it is the same person's, add --add to keep the earlier keys too, or "
                        "--replace to remove them. Somebody else must join under another name");
      }
    }
    if (known != nullptr && admission.second_card == SecondCard::replace)
      lines += replaced_lines(card, *known);
    const auto administrator = config::PersonRole::administrator;
    if (card.requests_admin_role && !person.roles.contains(administrator) &&
        !admission.grants.person_roles.contains(administrator)) {
      lines +=
          "  note        It asks for the role administrator, and does not get it. That takes\n"
          "              --role administrator --role operator\n";
    }
    if (card.kind != wire::CardKind::person && !admission.grants.person_roles.empty())
      lines +=
          "  WARNING     Its key has no passphrase, and gets a role that is meant for people.\n";
    take_card(card, admission.second_card, person);
    out.cards += lines;
    people.emplace(card.name, std::move(person));
  }
  for (const std::string& name : admission.names) {
    QUORATE_CHECK(check_not_by_hand(now, name));
    const PersonFile* known = now.person(name);
    if (known == nullptr && !people.contains(name))
      return fail(Code::usage, "this node knows nobody called " + printable(name));
    if (known != nullptr) people.emplace(name, *known);
  }
  for (auto& [name, person] : people) {
    QUORATE_CHECK(grant(admission.grants, person));
    note_change(now, person, out.changes);
    if (!admission.allows_system_account && out.changes.contains(person_path(name)))
      QUORATE_CHECK(check_account(now, person));
    out.people.push_back(name);
  }
  return out;
}

Dismissed dismiss(const setup::Folder& now, const Dismissal& dismissal) {
  Dismissed out;
  std::set<std::string> found;
  for (const std::string& name : std::set(dismissal.names.begin(), dismissal.names.end())) {
    const PersonFile* known = now.person(name);
    const std::vector<std::string> locations = manual_locations(now, name);
    if (!locations.empty() && (known == nullptr || !dismissal.is_partial())) {
      out.left.push_back(name + " is written by hand at " + joined(locations) +
                         ". Edit that, and run `quorate-node reload DIR`");
    }
    if (known == nullptr) {
      if (locations.empty()) out.unknown.push_back(name);
    } else if (dismissal.is_partial()) {
      PersonFile person = *known;
      take_away(dismissal, person, found, out);
      note_change(now, person, out.changes);
      if (!out.changes.contains(person_path(name)))
        out.done += name + " has none of those in " + person_path(name) + ".\n";
      note_what_stays(now, dismissal.grants, name, out.left);
    } else {
      out.changes[person_path(name)] = std::nullopt;
      out.gone.push_back(name);
      out.done += name + " is dismissed, and had " + groups_and_roles(entry_of(now, name)) + ".\n";
    }
  }
  for (const auto* typed : {&dismissal.keys, &dismissal.clients}) {
    for (const std::string& item : *typed) {
      if (found.contains(item)) continue;
      out.left.push_back("no key or client of " + printable(joined(dismissal.names)) +
                         " in people.d is " + printable(item) +
                         "; `quorate-node people DIR NAME` lists them");
    }
  }
  return out;
}

std::vector<std::string> manual_locations(const setup::Folder& now, const std::string& name) {
  std::vector<std::string> locations;
  if (now.person(name) == nullptr) locations = person_sections(now, name);
  for (const config::Client& client : now.config.clients) {
    if (client.person == name && is_by_hand(now, client)) locations.push_back(client.location);
  }
  return locations;
}

}  // namespace quorate::setup
