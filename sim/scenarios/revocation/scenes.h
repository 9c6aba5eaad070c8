// One run for a seed: an opening, some commands at random, and then settling.h.
//
// Most ways to lose a revocation need three or four particular events in order, which chance alone
// would seldom bring together. So each run opens with one such sequence. In half of the runs it is
// played in peace, on roots that are all 2 of the same 3. In the others the members are drawn, and
// its commands meet faults as all later ones do.

#pragma once

#include "sim/scenarios/revocation/quorum.h"

namespace quorate::sim::lists {

struct Played {
  Tally tally;
  Time length;
  std::size_t roots;
};

// After begin_run(seed).
Played play(Seed seed, Trace& trace);

}  // namespace quorate::sim::lists
