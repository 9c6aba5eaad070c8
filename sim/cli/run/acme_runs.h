// The runs of sim/scenarios/acme, as swarms take them.

#pragma once

#include "sim/cli/run/simulation.h"

namespace quorate::sim {

// After begin_run(seed).
RunResult simulate_acme(Seed seed, const RunOptions& options);

}  // namespace quorate::sim
