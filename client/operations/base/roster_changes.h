// Changes of roster.toml that a person asks for, and nodes' cards on their way to the nodes.
//
//   QUORATE_TRY(const NodeEntries delta, read_node_entries("delta.card"));
//   QUORATE_CHECK(add_to_roster(home, {{delta}}));      before Client::open(), or use add_nodes()
//   ... a reshare ...
//   bring_cards(client, delta.cards);

#pragma once

#include <span>
#include <string>
#include <vector>

#include "client/operations/base/client.h"
#include "proto/encoding/labelled.h"

namespace quorate::operations {

// What a file says of nodes.
struct NodeEntries {
  std::string file;    // for messages
  std::string quorum;  // empty: the file does not say
  std::vector<home::RosterNode> nodes;
  std::vector<encoding::Signed> cards{};  // verified; of those nodes that came with one
  bool is_roster = false;  // a whole one, which speaks for the quorum and not for one node
};

// Takes a node's card, a roster, or text with [[node]] entries such as `quorate-node init` prints.
// "-" is standard input, and a quorum's link stands for its roster.
CommandResult<NodeEntries> read_node_entries(const Path& file);

enum class Clash {
  refuse,
  replace
};  // an entry that has the name, the address or a key of a new one

struct RosterAddition {
  std::vector<NodeEntries> entries;
  Clash clash = Clash::refuse;
  std::string quorum{};         // for a new roster, where no entry says it
  bool trusts_rosters = false;  // a whole roster may add or change several nodes
};

struct RosterChange {
  enum class What { added, unchanged, moved, replaced, removed };
  What what;
  home::RosterNode node;
};

// Writes all or nothing, makes the roster if there is none, and keeps its comments. Another address
// for the same node is no clash. Fails with `usage` for a clash, and for another quorum's card.
// An entry replaces at most one node. A file adds or changes at most one node, unless it alone
// makes a new roster, or is a roster that is trusted. Changes that the nodes' own cards make don't
// count.
CommandResult<std::vector<RosterChange>> add_to_roster(const home::Home& home,
                                                       const RosterAddition& addition);
// The same for a client that is open: its roster() has the nodes afterwards, and it connects to
// them.
CommandResult<std::vector<RosterChange>> add_nodes(Client& client, const RosterAddition& addition);

// Also forgets what was learned of them. They are not learned again; add_to_roster() takes them.
// Learned nodes that have a vote are written down; fails with `usage` if one clashes with another
// node.
CommandResult<std::vector<RosterChange>> remove_from_roster(const home::Home& home,
                                                            const std::vector<std::string>& names);

// Asks the nodes which cards they pass on, and brings each those that it lacks: `cards`, and the
// other nodes' own. Call it when a root has new members. Returns the names of the nodes that did
// not answer; the next `quorate status`, or the timer, brings them theirs.
std::vector<std::string> bring_cards(Client& client, std::span<const encoding::Signed> cards = {});

}  // namespace quorate::operations
