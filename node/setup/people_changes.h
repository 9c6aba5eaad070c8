// What `admit` and `dismiss` change in people.d. Nothing here reads or writes a file.

#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "node/setup/folder.h"
#include "proto/wire/person_card.h"

namespace quorate::setup {

// Groups and roles as an operator typed them.
struct Grants {
  std::vector<std::string> groups{};
  std::set<config::PersonRole> person_roles{};
  std::set<config::ClientRole> client_roles{};

  bool is_empty() const { return groups.empty() && person_roles.empty() && client_roles.empty(); }
};
// The roles are administrator and node-operator, of a person; and operator, auditor and acme, of a
// person's clients. Fails with `usage`, also for a group that the policy does not have.
[[nodiscard]] Result<Grants> grants_as_typed(const folder::Folder& now,
                                             const std::vector<std::string>& groups,
                                             const std::vector<std::string>& roles);

// What is done with a card that brings a new key or client under a name that the node knows.
enum class SecondCard { refuse, add, replace };

struct Admission {
  std::vector<card::PersonCard> cards{};
  std::vector<std::string> names{};  // of people who were admitted before
  Grants grants{};
  SecondCard second_card = SecondCard::refuse;
  bool allows_system_account = false;  // a name like root, where the name is the account
};

struct Admitted {
  folder::Changes changes;  // only the files that differ
  std::vector<std::string> people;
  std::string cards;  // each card with its check code, and what to heed: whole lines
};

// Nobody gets a group or role but those in `grants`, whatever a card asks for. A second card shares
// those that its person has. Doing it twice changes nothing more. Fails with `usage`. The caller
// still has to load the result: only that finds a key that two people claim.
[[nodiscard]] Result<Admitted> admit(const folder::Folder& now, const Admission& admission);

struct Dismissal {
  std::vector<std::string> names{};
  // With any of these the people stay, and lose only what is named.
  std::vector<std::string> keys{};     // fingerprints; a client goes with the last key of its card
  std::vector<std::string> clients{};  // identities in hex, or their first 8 digits or more
  Grants grants{};

  bool is_partial() const { return !keys.empty() || !clients.empty() || !grants.is_empty(); }
};

struct Dismissed {
  folder::Changes changes;
  std::vector<std::string> gone;       // whose files are removed
  std::vector<std::string> unknown;    // names that no file has
  std::vector<std::string> lost_keys;  // as OpenSSH lines, of people who stay
  std::string done;                    // whole lines
  std::vector<std::string> left;       // what could not be done, a sentence each
};

// Takes away all that it can: a mistyped name must not keep the others in.
Dismissed dismiss(const folder::Folder& now, const Dismissal& dismissal);

// "policy.toml:12" for each [[person]] and [[client]] section that is this person's.
std::vector<std::string> places_by_hand(const folder::Folder& now, const std::string& name);

}  // namespace quorate::setup
