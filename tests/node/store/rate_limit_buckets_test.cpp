// Token buckets: how many, how soon again, and what no restart or clock brings back.

#include "node/store/rate_limit_buckets.h"

#include "tests/node/store/test_database.h"

namespace quorate::store {
namespace {

constexpr std::uint64_t start = 1'800'000'000'000;
constexpr Rate twenty_an_hour{20, 3600};

class BucketsTest : public WithStore {
 protected:
  std::uint64_t wait(const std::string& name, const Rate& rate, std::uint64_t now) {
    return store_->buckets().wait_ms(name, rate, now).value();
  }
  void take(const std::string& name, const Rate& rate, std::uint64_t now) {
    store_->forget_transaction();
    commit([&] { return store_->buckets().take(name, rate, now); });
  }
  std::int64_t rows() { return count("bucket"); }
};

TEST_F(BucketsTest, AFullBucketGivesAsManyAsItHoldsAndThenOneByOne) {
  for (int i = 0; i < 20; ++i) {
    EXPECT_EQ(wait("a", twenty_an_hour, start), 0u) << i;
    take("a", twenty_an_hour, start);
  }
  EXPECT_EQ(wait("a", twenty_an_hour, start), 180'000u);  // an hour's twentieth
  EXPECT_EQ(wait("a", twenty_an_hour, start + 179'999), 1u);
  EXPECT_EQ(wait("a", twenty_an_hour, start + 180'000), 0u);
  take("a", twenty_an_hour, start + 180'000);
  EXPECT_EQ(wait("a", twenty_an_hour, start + 180'000), 180'000u);
  EXPECT_EQ(wait("b", twenty_an_hour, start), 0u);
}

TEST_F(BucketsTest, ARestartForgetsNothing) {
  for (int i = 0; i < 20; ++i) take("a", twenty_an_hour, start);
  reopen();
  EXPECT_EQ(wait("a", twenty_an_hour, start), 180'000u);
}

TEST_F(BucketsTest, AClockSetBackRefillsNothingAndNeitherDoesItsWayForward) {
  for (int i = 0; i < 20; ++i) take("a", twenty_an_hour, start);
  EXPECT_EQ(wait("a", twenty_an_hour, start - 86'400'000), 86'400'000u + 180'000);
  EXPECT_EQ(wait("a", twenty_an_hour, start), 180'000u);
  take("a", twenty_an_hour, start - 3'600'000);
  EXPECT_EQ(wait("a", twenty_an_hour, start), 180'000u);
}

TEST_F(BucketsTest, WhatWasNotCommittedWasNotTaken) {
  const Rate once{1, 60};
  {
    const Transaction lost = store_->begin().value();
    ASSERT_TRUE(store_->buckets().take("a", once, start).has_value());
    EXPECT_EQ(wait("a", once, start), 60'000u);
  }
  EXPECT_EQ(wait("a", once, start), 0u);
  take("b", once, start);
  EXPECT_EQ(rows(), 1);
}

TEST_F(BucketsTest, AllThatOneTransactionTakesIsCountedAndStored) {
  commit([&]() -> Status {
    for (int i = 0; i < 20; ++i) {
      EXPECT_EQ(wait("a", twenty_an_hour, start), 0u) << i;
      QUORATE_CHECK(store_->buckets().take("a", twenty_an_hour, start));
    }
    EXPECT_EQ(wait("a", twenty_an_hour, start), 180'000u);
    store_->forget_transaction();
    return Done{};
  });
  reopen();
  EXPECT_EQ(wait("a", twenty_an_hour, start), 180'000u);
}

TEST_F(BucketsTest, WhatIsTakenInATransactionOfTheDatabaseItselfIsStoredToo) {
  take("a", twenty_an_hour, start);
  ASSERT_TRUE(database().begin().has_value());
  ASSERT_TRUE(store_->buckets().take("b", twenty_an_hour, start).has_value());
  ASSERT_TRUE(database().commit().has_value());
  EXPECT_EQ(rows(), 2);
}

TEST_F(BucketsTest, AnotherRateKeepsWhatWasTaken) {
  for (int i = 0; i < 10; ++i) take("a", twenty_an_hour, start);
  EXPECT_EQ(wait("a", {10, 60}, start), 6'000u);  // ten of ten are taken
  EXPECT_EQ(wait("a", {11, 60}, start), 0u);
  EXPECT_EQ(wait("a", {5, 60}, start), 12'000u);  // and never more than there are
}

TEST_F(BucketsTest, ThoseThatAreFullAgainAreForgotten) {
  const Rate once{1, 60};
  for (int i = 0; i < 100; ++i) take("person-" + std::to_string(i), once, start);
  EXPECT_EQ(rows(), 100);
  const std::uint64_t for_other_clocks = database().server() != nullptr ? 120'000 : 0;
  for (int i = 0; i < 60; ++i) take("late", once, start + 60'000 + for_other_clocks);
  EXPECT_EQ(rows(), 1);
}

TEST_F(BucketsTest, ARateThatDoesNotDivideLosesNothingToRounding) {
  const Rate seven{7, 3};  // one every 428.57 ms
  std::uint64_t now = start;
  for (int i = 0; i < 7; ++i) take("a", seven, now);
  std::uint64_t given = 0;
  for (; now < start + 30'000; ++now) {
    if (wait("a", seven, now) > 0) continue;
    take("a", seven, now);
    ++given;
  }
  EXPECT_EQ(given, 69u);  // 7 in every 3 s, the last of the 70 at the very end
}

}  // namespace
}  // namespace quorate::store
