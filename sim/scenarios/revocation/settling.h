// The end of a run: all faults are over, and P19 must come true.

#pragma once

#include "sim/scenarios/revocation/stage.h"

namespace quorate::sim::lists {

// Operators bring every certificate and retirement, and carry every hand-over. Returns who still
// waits, in words; empty if nobody does.
std::string settle_roots(Stage& stage);

// No member waits. A keeper with an empty home renews each list, gets its CRL and KRL, and revokes people.
void check_lists_live(Stage& stage);

}  // namespace quorate::sim::lists
