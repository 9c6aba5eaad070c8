// Runs that revoke: the promises hold in every opening, and the oracle sees where a bug breaks one.

#include <gtest/gtest.h>

#include "sim/cli/run/case.h"
#include "sim/cli/run/simulation.h"
#include "sim/cli/run/sweep.h"

namespace quorate::sim {
namespace {

RunResult revoking_run(Seed seed) {
  Overrides overrides;
  overrides.revocation = true;
  return simulate(draw_plan(seed, overrides), {});
}

class Openings : public ::testing::TestWithParam<Seed> {};

TEST_P(Openings, BreakNoPromise) {
  const RunResult result = revoking_run(GetParam());
  for (const Violation& one : result.violations) ADD_FAILURE() << one.property << ": " << one.what;
  EXPECT_GT(result.signatures, 2U);
}

INSTANTIATE_TEST_SUITE_P(All, Openings, ::testing::Range<Seed>(1, 21));

TEST(RevokingRun, IsTheSameTwiceAndAnotherForAnotherSeed) {
  const auto hash = revoking_run(1).hash;
  EXPECT_EQ(revoking_run(1).hash, hash);
  EXPECT_NE(revoking_run(21).hash, hash);
}

TEST(RevokingRun, IsOfItsKindWhenSavedAndReadAgain) {
  Case saved;
  saved.property = "P17";
  saved.release = "1";
  saved.overrides.revocation = true;
  const Case read = read_case(write_case(saved), "case.toml").value();
  EXPECT_TRUE(draw_plan(read.seed, read.overrides).is_of_revocation);
}

TEST(RevokingSweep, FinishesACommandThatWasInterrupted) {
  for (const char* command : {"revoke", "reshare-handover", "repair-handover"}) {
    const SweepReport report = sweep(command, Cut::torn, 1, 12).value();
    for (const std::string& failure : report.failures) ADD_FAILURE() << command << ": " << failure;
    EXPECT_EQ(report.runs, 3U);
  }
}

#if QUORATE_PLANT

class RevokingWithBug : public ::testing::Test {
 protected:
  void TearDown() override { plant::plant(plant::Bug::none); }
};

TEST_F(RevokingWithBug, AHandOverThatForgetsIsSeen) {
  for (const plant::Bug bug :
       {plant::Bug::lists_not_handed_over, plant::Bug::names_not_handed_over}) {
    plant::plant(bug);
    EXPECT_GT(sweep("reshare-handover", Cut::drop, 1, 1).value().lost, 0U) << plant::name(bug);
  }
}

#endif

}  // namespace
}  // namespace quorate::sim
