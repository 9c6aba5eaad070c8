// Runs over years: the promises hold while a node prunes, erases, archives and migrates, and a node
// that is built to forget is found out.

#include <gtest/gtest.h>

#include "crypto/base/plant.h"
#include "sim/cli/run/case.h"
#include "sim/cli/run/simulation.h"
#include "sim/cli/run/sweep.h"

namespace quorate::sim {
namespace {

RunResult run_over_years(Seed seed) {
  Overrides overrides;
  overrides.years = true;
  return simulate(draw_plan(seed, overrides), {});
}

TEST(RunsOverYears, AgeTheStoreAndBreakNoPromise) {
  std::map<std::string, std::uint64_t> counts;
  for (Seed seed = 1; seed <= 8; ++seed) {
    const RunResult result = run_over_years(seed);
    for (const Violation& one : result.violations)
      ADD_FAILURE() << "seed " << seed << ", " << one.property << ": " << one.what;
    for (const auto& [what, count] : result.counts) counts[what] += count;
  }
  for (const char* what :
       {"segments", "statements erased", "downgrades", "starts refused for the clock",
        "starts with --accept-clock", "refused: serial_taken", "faults in the archive",
        "faults while the log is emptied"})
    EXPECT_GT(counts[what], 0U) << what;
}

TEST(RunsOverYears, AreTheSameTwice) { EXPECT_EQ(run_over_years(1).hash, run_over_years(1).hash); }

TEST(RunsOverYears, AreOfTheirKindWhenSavedAndReadAgain) {
  Case saved;
  saved.property = "P23";
  saved.release = "1";
  saved.overrides.years = true;
  const Case read = read_case(write_case(saved), "case.toml").value();
  EXPECT_TRUE(draw_plan(read.seed, read.overrides).is_of_years);
}

TEST(RunsOverYears, LoseNothingAtCrashPointsOfArchivingAndMigration) {
  for (const char* what : {"archive", "migration"}) {
    const SweepReport report = sweep(what, Cut::torn, 1, 18).value();
    for (const std::string& failure : report.failures) ADD_FAILURE() << what << ": " << failure;
    EXPECT_EQ(report.runs, 4U);
    EXPECT_GT(report.points, 50U);
  }
}

#if QUORATE_PLANT

class YearsWithBug : public ::testing::Test {
 protected:
  void TearDown() override { plant::plant(plant::Bug::none); }

  static bool breaks(plant::Bug bug, const std::string& property) {
    plant::plant(bug);
    for (Seed seed = 1; seed <= 50; ++seed) {
      for (const Violation& one : run_over_years(seed).violations) {
        if (one.property == property) return true;
      }
    }
    return false;
  }
};

TEST_F(YearsWithBug, ASerialThatSurvivesARollBackIsSeen) {
  EXPECT_TRUE(breaks(plant::Bug::serials_survive_rollback, "P5"));
}

TEST_F(YearsWithBug, ASecondChargeIsSeenWhetherTheClockWasAheadOrBehind) {
  EXPECT_TRUE(breaks(plant::Bug::prunes_by_clock, "P23"));
  EXPECT_TRUE(breaks(plant::Bug::horizon_forgotten, "P23"));
}

TEST_F(YearsWithBug, LeavesThatAreLostOnTheirWayToTheArchiveAreSeen) {
  EXPECT_TRUE(breaks(plant::Bug::segment_not_synced, "P11"));
  EXPECT_TRUE(breaks(plant::Bug::rows_deleted_first, "P11"));
}

TEST_F(YearsWithBug, GoingOnAfterAFailedSyncIsSeen) {
  EXPECT_TRUE(breaks(plant::Bug::reopen_after_failed_sync, "P3"));
}

#endif

}  // namespace
}  // namespace quorate::sim
