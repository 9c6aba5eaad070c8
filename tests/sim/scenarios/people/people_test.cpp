// Runs with people: the promises hold while real work is done.

#include <gtest/gtest.h>

#include "sim/cli/run/case.h"
#include "sim/cli/run/simulation.h"

namespace quorate::sim {
namespace {

RunResult run_with_people(Seed seed) {
  Overrides overrides;
  overrides.people = true;
  return simulate(draw_plan(seed, overrides), {});
}

TEST(RunsWithPeople, ServeAndRefuseAndBreakNoPromise) {
  std::map<std::string, std::uint64_t> counts;
  for (Seed seed = 1; seed <= 20; ++seed) {
    const RunResult result = run_with_people(seed);
    for (const Violation& one : result.violations)
      ADD_FAILURE() << "seed " << seed << ", " << one.property << ": " << one.what;
    for (const auto& [what, count] : result.counts) counts[what] += count;
  }
  for (const char* what :
       {"certificates", "certificates refused", "logins", "logins refused", "files",
        "files refused", "approvals", "declines", "reloads", "moves", "replacements",
        "rosters that grew", "inboxes after a crash", "forged cards", "forged letters"})
    EXPECT_GT(counts[what], 0U) << what;
}

TEST(RunsWithPeople, AreTheSameTwiceAndOthersForAnotherSeed) {
  const auto hash = run_with_people(1).hash;
  EXPECT_EQ(run_with_people(1).hash, hash);
  EXPECT_NE(run_with_people(2).hash, hash);
}

TEST(RunsWithPeople, AreOfTheirKindWhenSavedAndReadAgain) {
  Case saved;
  saved.property = "P20";
  saved.release = "1";
  saved.overrides.people = true;
  const Case read = read_case(write_case(saved), "case.toml").value();
  EXPECT_TRUE(draw_plan(read.seed, read.overrides).is_of_people);
}

}  // namespace
}  // namespace quorate::sim
