// roster.learned: what the nodes' cards and the proven epochs have added to roster.toml. Programs write
// it, and earlier releases pass it over. client/roster decides what goes into it.
//
// It can be learned again, so a damaged file counts as none.

#pragma once

#include <set>
#include <vector>

#include "client/home/home.h"
#include "client/home/roster.h"

namespace quorate::home {

struct Learned {
  std::string quorum{};
  // One for each node, in the order in which they were first taken. Name, operator and keys are those
  // of the first card.
  struct Entry {
    RosterNode node;
    std::uint64_t issued;  // of the newest card, which gave the address
    bool is_new;           // roster.toml did not have the node

    friend bool operator==(const Entry&, const Entry&) = default;
  };
  std::vector<Entry> entries{};
  std::set<ed25519::Point> members{};  // of any proven record, now or earlier
  std::set<ed25519::Point> voters{};   // learned nodes that have a vote
  std::set<ed25519::Point> retired{};

  friend bool operator==(const Learned&, const Learned&) = default;
};

Learned load_learned(const Home& home);
[[nodiscard]] Status save_learned(const Home& home, const Learned& learned);

// What `written` says always stands. A learned node whose name is taken gets the beginning of its
// identity behind that name, and one with another node's key is left out.
Roster merged(Roster written, const Learned& learned);

// roster.toml with what was learned. Fails as load_roster(path) does.
[[nodiscard]] Result<Roster> load_roster(const Home& home);

}  // namespace quorate::home
