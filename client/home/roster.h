// roster.toml: the nodes that a client may talk to, and the keys that their channels are pinned to.
//
//   version = 1
//   quorum = "demo"
//   [[node]]
//   name = "alpha"
//   operator = "ops-a"
//   address = "127.0.0.1:7201"
//   identity = "a4a5…"          # 64 hex digits
//   cosigner = "77c0…"
//
// A person wrote it, so each error (`configuration`) names the file, the line, and what was
// expected there. Unknown keys are errors: a misspelt one would silently mean something else.

#pragma once

#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "client/home/files.h"
#include "crypto/base/result.h"
#include "crypto/ed25519/point.h"
#include "platform/text/address.h"
#include "platform/text/settings.h"

namespace quorate::home {

inline constexpr std::size_t roster_nodes_limit = 256;
inline constexpr std::size_t roster_limit = std::size_t{1024} * 1024;  // of the file

using settings::Address;
using settings::parse_address;

struct RosterNode {
  std::string name;
  std::string operator_name;  // `operator`: who runs it, printable ASCII
  Address address;
  ed25519::Point identity;
  ed25519::Point cosigner;

  // roster.toml has none of the following: roster_updates.h adds them.
  std::optional<Address> moved_to{};  // by its newest card; tried where `address` fails
  bool is_learned = false;            // from its card; roster.toml does not have it
  // It was a member by a proven record, and is none of any root now. Its absence is no fault.
  bool is_retired = false;
  bool has_vote = true;  // see Roster::is_majority()

  friend bool operator==(const RosterNode&, const RosterNode&) = default;
};

struct Roster {
  std::string quorum;
  std::vector<RosterNode> nodes;  // in the file's order, learned ones last; names and keys unique

  const RosterNode* find(std::string_view name) const;
  const RosterNode* find(const ed25519::Point& identity) const;

  std::size_t written() const;  // how many nodes roster.toml has
  // Whether these are more than half of the nodes of roster.toml, or of the nodes that have a vote.
  // Only such a majority gives a learned node a vote, or takes that of a retired one.
  bool is_majority(const std::set<ed25519::Point>& these) const;

  friend bool operator==(const Roster&, const Roster&) = default;
};

// `file` is what messages call it.
Result<Roster> parse_roster(std::string_view text, std::string_view file);
// That file alone. A home's roster, with what was learned: load_roster(home) in roster_updates.h.
Result<Roster> load_roster(const Path& path);
// parse_roster(format(roster)) = roster.
std::string format(const Roster& roster);
// An empty line, and the node's [[node]] section.
std::string format(const RosterNode& node);

// For other files that have such sections. The caller finishes the section.
Result<RosterNode> read_roster_node(settings::Section& section);
Result<ed25519::Point> read_roster_key(settings::Section& section, std::string_view key);

// `text`, a roster, changed so that it says `wanted`, with its comments and its layout. New nodes
// stand last. Fails with `configuration` where the text has no sections to change.
Result<std::string> with_nodes(std::string_view text, const Roster& wanted, std::string_view file);

}  // namespace quorate::home
