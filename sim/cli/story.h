// A failed run, told: which promise was broken, what each node knew of the request when it was, and
// what had gone wrong before. For whoever finds a seed in the morning.

#pragma once

#include <string>

#include "sim/cli/run/simulation.h"

namespace quorate::sim {

// Runs the plan once more in this process and listens. Nothing where there is nothing to tell: all
// promises hold, or the run ended its process, or shows its failure in two runs only.
std::string story(const RunPlan& plan, const RunResult& result);

}  // namespace quorate::sim
