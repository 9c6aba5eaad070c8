// Runs with replicas: the promises hold through kills, freezes and failovers, and a replica that is
// built without one of its rules is found out.

#include <algorithm>

#include <gtest/gtest.h>

#include "crypto/base/plant.h"
#include "sim/cli/run/case.h"
#include "sim/cli/run/mutants.h"
#include "sim/cli/run/simulation.h"

namespace quorate::sim {
namespace {

RunResult run_with_replicas(Seed seed) {
  Overrides overrides;
  overrides.replicas = true;
  return simulate(draw_plan(seed, overrides), {});
}

TEST(RunsWithReplicas, MeetEachFaultAndBreakNoPromise) {
  std::map<std::string, std::uint64_t> counts;
  for (Seed seed = 1; seed <= 10; ++seed) {
    const RunResult result = run_with_replicas(seed);
    for (const Violation& one : result.violations)
      ADD_FAILURE() << "seed " << seed << ", " << one.property << ": " << one.what;
    for (const auto& [what, count] : result.counts) counts[what] += count;
  }
  for (const char* what :
       {"kills within a turn", "locks taken away", "connections lost", "cancelled waits",
        "server outages", "failovers to the standby", "dumps restored",
        "returns to the former primary", "replicas added", "replicas struck off", "reloads",
        "wrong clocks", "lists", "refreshes", "refused: rolled_back", "refused: ledger_unavailable",
        "refused: serial_taken"})
    EXPECT_GT(counts[what], 0U) << what;
}

TEST(RunsWithReplicas, AreTheSameTwice) {
  EXPECT_EQ(run_with_replicas(1).hash, run_with_replicas(1).hash);
}

TEST(RunsWithReplicas, AreOfTheirKindWhenSavedAndReadAgain) {
  Case saved;
  saved.property = "P24";
  saved.release = "1";
  saved.overrides.replicas = true;
  const Case read = read_case(write_case(saved), "case.toml").value();
  EXPECT_TRUE(draw_plan(read.seed, read.overrides).is_of_replicas);
}

#if QUORATE_PLANT

class ReplicasWithBug : public ::testing::TestWithParam<plant::Bug> {
 protected:
  void TearDown() override { plant::plant(plant::Bug::none); }
};

TEST_P(ReplicasWithBug, BreakThePromiseThatTheTableOfMutantsNames) {
  const auto mutant = std::ranges::find(mutants(), GetParam(), &Mutant::bug);
  ASSERT_NE(mutant, mutants().end());
  EXPECT_EQ(mutant->runs, Runs::replicas);
  plant::plant(GetParam());
  for (Seed seed = 1; seed <= 60; ++seed) {
    const RunResult result = run_with_replicas(seed);
    if (result.violations.empty()) continue;
    if (mutant->properties.contains(result.violations.front().property)) return;
  }
  FAIL() << "it got away";
}

INSTANTIATE_TEST_SUITE_P(Planted, ReplicasWithBug,
                         ::testing::Values(plant::Bug::unproved_connection,
                                           plant::Bug::serves_before_proofs,
                                           plant::Bug::shows_without_turn,
                                           plant::Bug::hello_outside_turn,
                                           plant::Bug::bucket_cached),
                         [](const auto& one) { return std::string(plant::name(one.param)); });

#endif

}  // namespace
}  // namespace quorate::sim
