// The runs of sim/scenarios/people, as swarms take them.

#pragma once

#include "sim/cli/run/simulation.h"

namespace quorate::sim {

// After begin_run(seed).
RunResult simulate_people(Seed seed, const RunOptions& options);

}  // namespace quorate::sim
