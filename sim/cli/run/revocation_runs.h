// The runs of sim/scenarios/revocation, as swarms and sweeps take them.

#pragma once

#include <memory>

#include "sim/cli/run/simulation.h"
#include "sim/cli/run/sweep.h"
#include "sim/scenarios/revocation/swept.h"

namespace quorate::sim {

// After begin_run(seed).
RunResult simulate_revocations(Seed seed, const RunOptions& options);

std::unique_ptr<SweepScenario> sweep_of_command(Seed seed, lists::SweptCommand command);

}  // namespace quorate::sim
