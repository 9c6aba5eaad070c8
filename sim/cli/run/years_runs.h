// The runs of sim/scenarios/years, as swarms and sweeps take them.

#pragma once

#include <memory>

#include "sim/cli/run/simulation.h"
#include "sim/cli/run/sweep.h"

namespace quorate::sim {

// After begin_run(seed).
RunResult simulate_years(Seed seed, const RunOptions& options);

std::unique_ptr<SweepScenario> sweep_of_archive(Seed seed);
std::unique_ptr<SweepScenario> sweep_of_migration(Seed seed);

}  // namespace quorate::sim
