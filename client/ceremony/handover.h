// Finishes the hand-overs of a root: docs/protocol/handover.md. Any client may, at any
// time, and as often as it likes. It needs no trust, since the member verifies all that it brings.

#pragma once

#include <optional>
#include <vector>

#include "client/home/nodes.h"

namespace quorate::ceremony {

struct StillWaiting {
  home::Node node;
  Error why;
};
struct Carried {
  std::vector<home::Node> finished;   // those that waited, and wait no more
  std::vector<StillWaiting> waiting;  // members of the newest epoch
};

// Also to nodes that have left the root, because others may need their notes.
Carried carry_handover(home::Nodes& nodes, const home::QuorumSnapshot& snapshot,
                       const ceremony::EpochRecord& root);

// Before a reshare: whether its hand-over would succeed. Afterwards the old shares are gone, and a
// member that can't be told signs nothing.

// Whether a threshold of the root's members can give notes, by their release.
bool is_possible(const home::QuorumSnapshot& snapshot, const ceremony::EpochRecord& base);
// Whether so many say that they can't that the rest are too few. A silent member may be able to.
bool is_ruled_out(const home::QuorumSnapshot& snapshot, const ceremony::EpochRecord& base);

// Why the notes would not count at one new member. With neither of the two, too few give one.
struct HandoverObstacle {
  home::Node member;
  std::optional<ssh::PublicKey> list_root = {};  // that it would have to trust first
  bool is_retirement = false;                    // that it would have to take first
};
// Asks both sides for trial notes. Members of an older release do not wait, and are passed over.
std::vector<HandoverObstacle> try_notes(home::Nodes& nodes, const home::QuorumSnapshot& snapshot,
                                        const ceremony::EpochRecord& base, const MemberSet& target);

}  // namespace quorate::ceremony
