// Runs with ACME: the promises hold while real work is done, and the oracle sees where a bug breaks one.

#include <gtest/gtest.h>

#include "sim/cli/run/case.h"
#include "sim/cli/run/simulation.h"

namespace quorate::sim {
namespace {

RunResult ordering_run(Seed seed) {
  Overrides overrides;
  overrides.acme = true;
  return simulate(draw_plan(seed, overrides), {});
}

TEST(OrderingRuns, IssueRevokeAndRefuseAndBreakNoPromise) {
  std::map<std::string, std::uint64_t> counts;
  for (Seed seed = 1; seed <= 40; ++seed) {
    const RunResult result = ordering_run(seed);
    for (const Violation& one : result.violations)
      ADD_FAILURE() << "seed " << seed << ", " << one.property << ": " << one.what;
    for (const auto& [what, count] : result.counts) counts[what] += count;
  }
  for (const char* what :
       {"certificates", "revocations", "attacks refused", "traps refused", "the thief's own orders",
        "power cuts of front end", "power cuts of nodes"})
    EXPECT_GT(counts[what], 0U) << what;
}

TEST(OrderingRuns, AreTheSameTwiceAndOthersForAnotherSeed) {
  const auto hash = ordering_run(1).hash;
  EXPECT_EQ(ordering_run(1).hash, hash);
  EXPECT_NE(ordering_run(2).hash, hash);
}

TEST(OrderingRuns, AreOfTheirKindWhenSavedAndReadAgain) {
  Case saved;
  saved.property = "P15";
  saved.release = "1";
  saved.overrides.acme = true;
  const Case read = read_case(write_case(saved), "case.toml").value();
  EXPECT_TRUE(draw_plan(read.seed, read.overrides).is_of_acme);
}

#if QUORATE_PLANT

class OrderingWithBug : public ::testing::Test {
 protected:
  void TearDown() override { plant::plant(plant::Bug::none); }

  static bool breaks(plant::Bug bug, const std::string& property) {
    plant::plant(bug);
    for (Seed seed = 1; seed <= 200; ++seed) {
      for (const Violation& one : ordering_run(seed).violations) {
        if (one.property == property) return true;
      }
    }
    return false;
  }
};

TEST_F(OrderingWithBug, ACertificateForAForeignNameIsSeen) {
  EXPECT_TRUE(breaks(plant::Bug::proof_by_prefix, "P15"));
}

TEST_F(OrderingWithBug, AProbeOutsideTheRulesIsSeen) {
  EXPECT_TRUE(breaks(plant::Bug::redirect_unchecked, "P16"));
}

#endif

}  // namespace
}  // namespace quorate::sim
