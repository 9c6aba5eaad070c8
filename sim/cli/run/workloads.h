// The workloads that a run may have beside its requests, and how a plan with any of them is drawn.
//
// Such a *mixed* run has three to five members and two spare machines. At most one node is the
// adversary's or damaged. Its time has 16 moments (sim/scenarios/cluster.h), to which all its
// scenes, requests, changes, attacks and faults are moved. With `years`, up to 20 days lie between
// two.

#pragma once

#include <memory>
#include <span>

#include "sim/cli/run/plan.h"
#include "sim/scenarios/cluster.h"

namespace quorate::sim {

struct WorkloadKind {
  const char* name;  // of its flag, too
  const char* about;
  std::size_t fewest_scenes;
  std::size_t max_scenes;
  std::unique_ptr<Workload> (*make)(Cluster& cluster);
};

// In the order in which they make their roots.
std::span<const WorkloadKind> workload_kinds();
bool is_workload(std::string_view name);

// A third of the seeds have none, and so more members, liars and faults than a mixed run can have.
std::set<std::string> draw_workloads(Seed seed);

void draw_mixed_quorum(RunPlan& plan, const Overrides& overrides);
// Adds the scenes, and moves all that the plan has to its moments. What lies behind its length is
// dropped.
void add_scenes(RunPlan& plan, const Overrides& overrides);

}  // namespace quorate::sim
