// One run for a seed. People's commands, operators' decisions, moves and power cuts come in a random
// order. Then all faults end, every operator admits everybody, and all must be served.

#pragma once

#include "sim/scenarios/people/quorum.h"

namespace quorate::sim::staff {

struct Played {
  Tally tally;
  std::vector<Breach> breaches;  // the run ends with the command in which the first came
  Time length;
  std::size_t nodes;
};

// After begin_run(seed).
Played play(Seed seed, Trace& trace);

}  // namespace quorate::sim::staff
