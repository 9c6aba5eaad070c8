// The runs of sim/revocation, as swarms and sweeps take them.

#pragma once

#include <memory>

#include "sim/revocation/swept.h"
#include "sim/run/simulation.h"
#include "sim/run/sweep.h"

namespace quorate::sim {

// After begin_run(seed).
RunResult simulate_revocations(Seed seed, const RunOptions& options);

std::unique_ptr<SweepScenario> sweep_of_command(Seed seed, lists::SweptCommand command);

}  // namespace quorate::sim
