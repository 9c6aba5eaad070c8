// The runs of sim/scenarios/replicas, as swarms take them.

#pragma once

#include "sim/cli/run/simulation.h"

namespace quorate::sim {

// After begin_run(seed).
RunResult simulate_replicas(Seed seed, const RunOptions& options);

}  // namespace quorate::sim
