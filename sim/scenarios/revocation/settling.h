// The end of a run: all faults are over, and P19 must come true.

#pragma once

#include "sim/scenarios/revocation/command.h"

namespace quorate::sim::lists {

// `quorate-node list trust` of every revocation root, at every node.
void trust_all_lists(Quorum& quorum);

// Operators bring every certificate and retirement, and carry every hand-over. Returns who still
// waits, in words; empty if nobody does.
std::string settle_roots(Stage& stage);

// No member waits. A keeper with an empty home renews each list, gets its CRL, and revokes people.
void check_lists_live(Stage& stage);

}  // namespace quorate::sim::lists
