// A policy in words, for whoever reviews it, and what distinguishes two.

#pragma once

#include <string>
#include <vector>

#include "node/policy/policy.h"

namespace quorate::policy {

// Profile by profile, what it allows and what it takes: lines that end with a line feed.
std::string formatted(const Policy& policy);

// What the file allows, and its author may not have meant, a sentence each: profiles that nobody
// can use yet; members whom no file defines; logins that can't succeed; who must always name the
// profile, because several could take them; who could get more certificates than can be revoked;
// and what a profile for ACME risks.
std::vector<std::string> warnings(const Policy& policy);
// The profiles whose certificates last over 366 days, and longer than the ledger knows whose they
// are. The reader of node.toml warns about shorter ones.
std::vector<std::string> erasure_warnings(const Policy& policy, std::uint64_t keep_texts_s);

// What must change in `before` so that it means what `after` means: a line each, empty where they
// mean the same, however they are written.
std::vector<std::string> differences(const Policy& before, const Policy& after);

// What a person could ask for and approve: a line for each profile, without a line feed, with the
// person's name in place of {person}. Both are empty for an unknown person.
struct Rights {
  // "SSH user certificate of the root ssh-users (profile engineers): principals bob; ..."
  std::vector<std::string> calls;
  // "file signature of the root releases (profile releases)"
  std::vector<std::string> approves;

  friend bool operator==(const Rights&, const Rights&) = default;
};
Rights rights_of(const Policy& policy, const std::string& person);
// "bob could ask for:", "bob could approve:" and the sentences, or that bob could ask for nothing.
// Lines that end with a line feed.
std::string formatted(const Rights& rights, const std::string& person);

// The accounts that a member of these groups could log in to, and that are made of their name.
std::vector<std::string> accounts_by_name(const Policy& policy, const std::string& person,
                                          const std::vector<std::string>& groups);

// The commented file that `quorate-node init` writes: it loads, and allows nothing.
std::string initial_text();

}  // namespace quorate::policy
