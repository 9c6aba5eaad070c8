// What draw_plan() does otherwise for a run in which epochs change. The module's own.

#pragma once

#include "sim/cli/run/plan.h"

namespace quorate::sim {

// Nodes, threshold and liars: never more of those than the quorum can spare.
void draw_quorum_with_epochs(RunPlan& plan, const Overrides& overrides);

// Changes and attacks. A ceremony takes a tenth of a second in a run of hours, so some of the plan's
// faults and requests are moved into one.
void add_changes(RunPlan& plan, const Overrides& overrides);

}  // namespace quorate::sim
