// What `quorate admit` and `quorate dismiss` make of a name's head. Both fail with `usage`.

#pragma once

#include "proto/changes/heads.h"
#include "proto/wire/cards.h"

namespace quorate::changes {

// The group `operators` brings the roles `auditor` and `operator` with it.
struct Grants {
  std::vector<std::string> groups = {};
  std::vector<std::string> roles = {};          // of all the person's clients
  std::vector<std::string> subjects = {};       // ISSUER:SUBJECT
  std::vector<std::string> acme_accounts = {};  // thumbprints

  friend bool operator==(const Grants&, const Grants&) = default;
};

struct Admission {
  // What becomes of the keys and clients of a name for which a card brings others.
  enum class SecondCard { refuse, add, replace };

  Grants grants = {};
  std::string account = {};  // empty: a person keeps theirs, or gets their name
  SecondCard second_card = SecondCard::refuse;
};
// Without a card the name must be present, or get a subject or an ACME account.
// A timer's card gets the group `timers`, and nothing else.
Result<Entry> admit(const std::string& name, const Head& head, const wire::PersonCard* card,
                    const Admission& admission);

// If it names nothing, the person loses everything.
struct Removal {
  Grants grants = {};
  std::vector<std::string> keys = {};     // fingerprints
  std::vector<std::string> clients = {};  // identities in hex

  friend bool operator==(const Removal&, const Removal&) = default;
};
// Fails for what the name never had, which is probably mistyped.
Result<Entry> remove(const std::string& name, const Head& head, const Removal& removal);

// Whether the head says just this already.
bool is_unchanged(const Entry& draft, const Head& head);

}  // namespace quorate::changes
