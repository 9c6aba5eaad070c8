// Lets a roster follow its quorum: new members, new addresses, and nodes that have left.
//
//   learned = follow_roster(written, std::move(learned), {proven, {}, heard, now_s});
//   const home::Roster roster = home::merged(written, learned);
//
// A card is taken only if it is for the roster's quorum, and its identity is a member of a proven
// record of a pinned root. What nodes merely describe vouches for nothing. A card gives a new node
// its name, operator and keys once; after that only a newer card counts, and only its address.
// Addresses grant nothing, since channels are pinned, so one that another node has too is no reason
// to refuse.
//
// Whoever holds a threshold of one root can give it any members. So a learned node gets a vote on
// new roots, and a node that has left is retired and loses its vote, only on the word of a majority
// of the roster (home::Roster::is_majority()), which could pin any root anyway.

#pragma once

#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "client/home/home.h"
#include "client/home/roster.h"
#include "proto/ceremony/epoch_record.h"
#include "proto/wire/cards.h"

namespace quorate::home {

// roster.learned: what the nodes' cards and the proven epochs have added to roster.toml. Programs
// write it, and earlier releases pass it over. client/home decides what goes into it.
//
// It can be learned again, so a damaged file counts as none.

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
Result<Learned> parse_learned(std::string_view text);
std::string format(const Learned& learned);

// Empty where there is no file, or it is damaged, or it is of another quorum or of other nodes.
Learned load_learned(const Home& home, const Roster& written);
Status save_learned(const Home& home, const Learned& learned);

// `name` with the beginning of the identity behind it, as long as it takes to differ from all of
// `roster`.
std::string disambiguated_name(std::string_view name, const ed25519::Point& identity,
                               const Roster& roster);

// What `written` says always stands: a learned node whose name it has is told apart.
Roster merged(Roster written, const Learned& learned);

// roster.toml with what was learned. Fails as load_roster(path) does.
Result<Roster> load_roster(const Home& home);

// A card from further ahead would keep all later ones of its node out.
inline constexpr std::uint64_t max_ahead_s = 86'400;

// What one node said on its pinned channel.
struct NodeRosterView {
  struct Root {
    ceremony::EpochRecord record;
    bool is_retired = false;
  };
  ed25519::Point node;
  std::vector<wire::SignedNodeCard> cards{};  // that wire::verify_card() accepted
  std::vector<Root> roots{};
};

struct RosterEvidence {
  std::span<const ceremony::EpochRecord> proven;   // the pinned roots, each in its newest epoch
  std::span<const ceremony::EpochRecord> earlier;  // records of theirs that were proven before
  std::span<const NodeRosterView> heard;
  std::uint64_t now_s;
};

[[nodiscard]] home::Learned follow_roster(const home::Roster& written, home::Learned learned,
                                          const RosterEvidence& evidence);

// The newest card of this node for this quorum that anybody passed on, or null.
const wire::SignedNodeCard* newest_card(const ed25519::Point& identity, std::string_view quorum,
                                        std::span<const NodeRosterView> reports,
                                        std::uint64_t now_s);

home::RosterNode node_of(const wire::NodeCard& card);

// The entry that the card's node would get in `roster`, which lacks it, under a name that no other
// node has or had. None if it claims a key of a node of roster.toml, if the roster is full, or if
// the home's owner has removed that node, by a command or by hand.
std::optional<home::RosterNode> entry_for(const wire::NodeCard& card, const home::Roster& roster,
                                          const home::Learned& learned);

// What to bring the node `to`: of the members of its roots, the newest cards that it does not pass
// on.
std::vector<encoding::Signed> cards_lacking(const NodeRosterView& to, std::string_view quorum,
                                            std::span<const NodeRosterView> reports,
                                            std::uint64_t now_s);

// A home's roster with what was learned, as a file for a newcomer.

enum class Retired { left_out, kept };  // an auditor needs them

// Text that home::parse_roster() accepts. A node has the address at which it last answered. Whoever
// stands in a roster has a vote, so a learned node that never had one is named in a comment only.
// So is a learned node that shares its address or key with a retired one. The newcomer learns both
// from cards.
//
// Fails with `configuration`, and names both, if two nodes with votes have the same address or key:
// with one left out, too few would be a majority.
Result<std::string> hand_out(const home::Roster& written, const home::Learned& learned,
                             Retired retired);

}  // namespace quorate::home
