// roster.learned: what the nodes' cards and the proven epochs have added to roster.toml. Programs write
// it, and earlier releases pass it over. client/home decides what goes into it.
//
// It can be learned again, so a damaged file counts as none.

#pragma once

#include <map>
#include <set>
#include <vector>

#include "client/home/home.h"
#include "client/home/roster.h"

namespace quorate::home {

struct Learned {
  // Name, operator and keys are those of the node's first card; the address is that of its newest.
  struct Entry {
    RosterNode node;
    std::uint64_t issued_s;  // of the newest card
    bool is_new;             // roster.toml did not have the node
    bool is_in_use = false;  // the node answered here, and not at the address in roster.toml

    friend bool operator==(const Entry&, const Entry&) = default;
  };
  std::string quorum{};
  std::vector<Entry> entries{};        // one for each identity, in the order in which they came
  std::set<ed25519::Point> members{};  // of any proven record, now or earlier
  std::set<ed25519::Point> voters{};   // learned nodes that have a vote
  std::set<ed25519::Point> retired{};
  // Nodes that were removed. The home's copies of their ledgers still have these names.
  std::map<std::string, ed25519::Point> removed{};

  const Entry* find(const ed25519::Point& identity) const;
  Entry* find(const ed25519::Point& identity);

  friend bool operator==(const Learned&, const Learned&) = default;
};

// parse_learned(format(learned)) = learned. Fails with `configuration`.
[[nodiscard]] Result<Learned> parse_learned(std::string_view text);
std::string format(const Learned& learned);

// Empty where there is no file, or it is damaged, or it is of another quorum or of other nodes.
Learned load_learned(const Home& home, const Roster& written);
[[nodiscard]] Status save_learned(const Home& home, const Learned& learned);

// `name` with the beginning of the identity behind it, as long as it takes to differ from all of `roster`.
std::string told_apart(std::string_view name, const ed25519::Point& identity, const Roster& roster);

// What `written` says always stands: a learned node whose name it has is told apart.
Roster merged(Roster written, const Learned& learned);

// roster.toml with what was learned. Fails as load_roster(path) does.
[[nodiscard]] Result<Roster> load_roster(const Home& home);

}  // namespace quorate::home
