#include "crypto/base/plant.h"

#include <gtest/gtest.h>

namespace quorate::plant {
namespace {

TEST(PlantedBugs, AreFoundByTheirNames) {
  for (int number = 1; number <= static_cast<int>(Bug::canary); ++number) {
    const Bug bug = static_cast<Bug>(number);
    EXPECT_EQ(bug_named(name(bug)), bug) << number;
  }
  EXPECT_EQ(name(Bug::late_commit), "late_commit");
  EXPECT_EQ(bug_named("none"), std::nullopt);
  EXPECT_EQ(bug_named("late"), std::nullopt);
}

TEST(PlantedBugs, AreStillFoundByTheirFormerNumbers) {
  EXPECT_EQ(bug_named("B01"), Bug::nonce_kept_after_use);
  EXPECT_EQ(bug_named("B24"), Bug::unchecked_partial);
  EXPECT_EQ(bug_named("B37"), Bug::limits_by_wall_clock);
  EXPECT_EQ(bug_named("B41"), std::nullopt);
}

}  // namespace
}  // namespace quorate::plant
