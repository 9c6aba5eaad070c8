// Whom a node knows, from all of its files, and the words for it.

#pragma once

#include <optional>
#include <string>
#include <vector>

#include "node/setup/folder.h"

namespace quorate::setup {

struct PersonEntry {
  std::string name;
  std::string kind;  // person, server, timer; empty for one who is written by hand
  std::vector<std::string> groups;
  std::vector<std::string>
      roles;  // of the person and of any of their clients, as `admit` spells them
  std::vector<std::string> keys;     // fingerprints
  std::vector<std::string> clients;  // identities, in hex
  std::string file;                  // in people.d; empty for one who is written by hand

  bool is_known() const { return !file.empty() || !keys.empty() || !clients.empty(); }
};

PersonEntry entry_of(const folder::Folder& folder, const std::string& name);
// Ascending by name.
std::vector<PersonEntry> everybody(const folder::Folder& folder);

// Whether the client stands in node.toml.
bool is_by_hand(const folder::Folder& folder, const config::Client& client);

// `operator` is a client's role on the command line, so a person's is `node-operator`.
std::string role_word(config::PersonRole role);
// The first 16 hex digits.
std::string short_identity(const ed25519::Point& identity);
// "the groups admins, engineers and the role auditor"
std::string groups_and_roles(const PersonEntry& entry);
// Groups, what each role means, and what the person could ask for and approve: whole lines.
std::string rights_in_words(const folder::Folder& folder, const std::string& name);
// The usual account of a system, such as root, that this name gives a member of the groups.
std::optional<std::string> system_account(const folder::Folder& folder, const std::string& name,
                                          const std::vector<std::string>& groups);
// All that proves somebody to be this person, in full: whole lines.
std::string proofs_in_words(const folder::Folder& folder, const PersonEntry& entry);
// A heading, and a line for each.
std::string people_table(const std::vector<PersonEntry>& people);

}  // namespace quorate::setup
