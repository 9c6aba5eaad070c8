// The run of one node on several machines, for a seed.

#pragma once

#include "sim/scenarios/replicas/site.h"

namespace quorate::sim::replicated {

struct Played {
  Tally tally;
  std::vector<Breach> breaches;  // the run ends with the scene that has the first
  Time length;
};

// After begin_run(seed).
Played play(Seed seed, Trace& trace);

}  // namespace quorate::sim::replicated
