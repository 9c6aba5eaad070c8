// Lets a roster follow its quorum: new members, new addresses, and nodes that have left.
//
//   learned = follow(written, std::move(learned), {proven, {}, heard, now_s});
//   const home::Roster roster = home::merged(written, learned);
//
// A card is taken only if it is for the roster's quorum, and its identity is a member of a proven
// record of a pinned root. What nodes merely describe vouches for nothing. A card gives a new node its
// name, operator and keys once; after that only a newer card counts, and only its address. Addresses
// grant nothing, since channels are pinned, so one that another node has too is no reason to refuse.
//
// Whoever holds a threshold of one root can give it any members. So a learned node gets a vote on new
// roots, and a node that has left is retired and loses its vote, only on the word of a majority of the
// roster (home::Roster::is_majority()), which could pin any root anyway.

#pragma once

#include <optional>
#include <span>
#include <vector>

#include "client/home/learned.h"
#include "proto/ceremony/epoch_record.h"
#include "proto/wire/node_card.h"

namespace quorate::roster {

// A card from further ahead would keep all later ones of its node out.
inline constexpr std::uint64_t most_ahead_s = 86'400;

// What one node said on its pinned channel.
struct Heard {
  struct Root {
    ceremony::EpochRecord record;
    bool is_retired = false;
  };
  ed25519::Point node;
  std::vector<card::SignedNodeCard> cards{};  // that card::verify() accepted
  std::vector<Root> roots{};
};

struct Evidence {
  std::span<const ceremony::EpochRecord> proven;   // the pinned roots, each in its newest epoch
  std::span<const ceremony::EpochRecord> earlier;  // records of theirs that were proven before
  std::span<const Heard> heard;
  std::uint64_t now_s;
};

[[nodiscard]] home::Learned follow(const home::Roster& written, home::Learned learned,
                                   const Evidence& evidence);

// The newest card of this node for this quorum that anybody passed on, or null.
const card::SignedNodeCard* newest_card(const ed25519::Point& identity, std::string_view quorum,
                                        std::span<const Heard> heard, std::uint64_t now_s);

home::RosterNode node_of(const card::NodeCard& card);

// The entry that the card's node would get in `roster`, which lacks it, under a name that no other
// node has or had. None if it claims a key of a node of roster.toml, if the roster is full, or if
// the home's owner has removed that node, by a command or by hand.
std::optional<home::RosterNode> entry_for(const card::NodeCard& card, const home::Roster& roster,
                                          const home::Learned& learned);

// What to bring the node `to`: of the members of its roots, the newest cards that it does not pass on.
std::vector<layout::Signed> cards_lacking(const Heard& to, std::string_view quorum,
                                          std::span<const Heard> heard, std::uint64_t now_s);

}  // namespace quorate::roster
