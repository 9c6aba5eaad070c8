// Whom a node knows, from all of its files, and the words for it.

#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "node/setup/folder.h"
#include "proto/wire/cards.h"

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

PersonEntry entry_of(const setup::Folder& folder, const std::string& name);
// Ascending by name.
std::vector<PersonEntry> everybody(const setup::Folder& folder);

// Whether the client stands in node.toml.
bool is_by_hand(const setup::Folder& folder, const config::Client& client);

// `operator` is a client's role on the command line, so a person's is `node-operator`.
std::string role_label(config::PersonRole role);
// Groups, what each role means, and what the person could ask for and approve: whole lines.
std::string format_rights(const setup::Folder& folder, const std::string& name);
// Its first part: the groups and roles.
std::string format_roles(const setup::Folder& folder, const std::string& name);
// The usual account of a system, such as root, that this name gives a member of the groups.
std::optional<std::string> system_account(const setup::Folder& folder, const std::string& name,
                                          const std::vector<std::string>& groups);
// All that proves somebody to be this person, in full: whole lines.
std::string format_proofs(const setup::Folder& folder, const PersonEntry& entry);
// A heading, and a line for each.
std::string people_table(const std::vector<PersonEntry>& people);

// What `admit` and `dismiss` change in people.d. Nothing here reads or writes a file.

// Groups and roles as an operator typed them.
struct Grants {
  std::vector<std::string> groups{};
  std::set<config::PersonRole> person_roles{};
  std::set<config::ClientRole> client_roles{};

  bool is_empty() const { return groups.empty() && person_roles.empty() && client_roles.empty(); }
};
// The roles are administrator and node-operator, of a person; and operator, auditor and acme, of a
// person's clients. Fails with `usage`, also for a group that the policy does not have.
Result<Grants> grants_as_typed(const setup::Folder& now, const std::vector<std::string>& groups,
                               const std::vector<std::string>& roles);

// What is done with a card that brings a new key or client under a name that the node knows.
enum class SecondCard { refuse, add, replace };

struct Admission {
  std::vector<wire::PersonCard> cards{};
  std::vector<std::string> names{};  // of people who were admitted before
  Grants grants{};
  SecondCard second_card = SecondCard::refuse;
  bool allows_system_account = false;  // a name like root, where the name is the account
};

struct Admitted {
  setup::Changes changes;  // only the files that differ
  std::vector<std::string> people;
  std::string cards;  // each card with its check code, and what to trust: whole lines
};

// Nobody gets a group or role but those in `grants`, whatever a card asks for. A second card shares
// those that its person has. Doing it twice changes nothing more. Fails with `usage`. The caller
// still has to load the result: only that finds a key that two people claim.
Result<Admitted> admit(const setup::Folder& now, const Admission& admission);

struct Dismissal {
  std::vector<std::string> names{};
  // With any of these the people stay, and lose only what is named.
  std::vector<std::string> keys{};     // fingerprints; a client goes with the last key of its card
  std::vector<std::string> clients{};  // identities in hex, or their first 8 digits or more
  Grants grants{};

  bool is_partial() const { return !keys.empty() || !clients.empty() || !grants.is_empty(); }
};

struct Dismissed {
  setup::Changes changes;
  std::vector<std::string> gone;       // whose files are removed
  std::vector<std::string> unknown;    // names that no file has
  std::vector<std::string> lost_keys;  // as OpenSSH lines, of people who stay
  std::string done;                    // whole lines
  std::vector<std::string> left;       // what could not be done, a sentence each
};

// Takes away all that it can: a mistyped name must not keep the others in.
Dismissed dismiss(const setup::Folder& now, const Dismissal& dismissal);

// "policy.toml:12" for each [[person]] and [[client]] section that is this person's.
std::vector<std::string> manual_locations(const setup::Folder& now, const std::string& name);

}  // namespace quorate::setup
