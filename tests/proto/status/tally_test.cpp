#include "proto/status/overview.h"

#include <gtest/gtest.h>

namespace quorate::status {
namespace {

constexpr std::uint64_t start_ms = 1'767'268'800'000;  // a whole minute
constexpr std::uint64_t minute_ms = 60'000;

Decision decision(std::uint64_t time_ms, Outcome outcome, const std::string& code = "") {
  return {time_ms, outcome, code, "files"};
}

TEST(Tally, AnHourLaterADecisionIsCountedInTheTotalsAlone) {
  Tally tally;
  tally.count(decision(start_ms, Outcome::allowed), 0);
  EXPECT_EQ(tally.minutes(start_ms + 59 * minute_ms).front().allowed, 1);
  for (const Tally::Minute& minute : tally.minutes(start_ms + 60 * minute_ms)) {
    EXPECT_EQ(minute.allowed, 0);
  }
  EXPECT_EQ(tally.total(Outcome::allowed), 1);
}

TEST(Tally, AMinuteThatComesRoundAgainBeginsAtNothing) {
  Tally tally;
  for (int i = 0; i < 3; ++i) tally.count(decision(start_ms, Outcome::refused, "expired"), 0);
  tally.count(decision(start_ms + 60 * minute_ms, Outcome::refused, "expired"), 0);
  EXPECT_EQ(tally.minutes(start_ms + 60 * minute_ms).back().refused, 1);
  EXPECT_EQ(tally.total(Outcome::refused), 4);
}

TEST(Tally, NobodyFillsTheMemoryWithCodes) {
  Tally tally;
  for (std::size_t i = 0; i < 10 * Tally::codes_limit; ++i) {
    tally.count(decision(start_ms, Outcome::refused, std::to_string(i)), 0);
  }
  EXPECT_LE(tally.totals().size(), Tally::codes_limit + 1);
  EXPECT_EQ(tally.total(Outcome::refused), 10 * Tally::codes_limit);
  EXPECT_EQ(tally.recent().size(), Tally::recent_limit);
  EXPECT_EQ(tally.recent().front().code, std::to_string(10 * Tally::codes_limit - 1));
}

TEST(Tally, ADurationBelongsToTheFirstBucketThatHoldsIt) {
  Tally tally;
  for (const std::uint64_t took_us : {0U, 100U, 101U, 3'000'000U, 3'000'001U}) {
    tally.count(decision(start_ms, Outcome::allowed), took_us);
  }
  EXPECT_EQ(tally.durations().counts.front(), 2);
  EXPECT_EQ(tally.durations().counts[1], 1);
  EXPECT_EQ(tally.durations().counts[9], 1);
  EXPECT_EQ(tally.durations().counts.back(), 1);
  EXPECT_EQ(tally.durations().sum_us, 6'000'202);
}

}  // namespace
}  // namespace quorate::status
