#include "platform/containers/rate_limiter.h"

#include <gtest/gtest.h>

namespace quorate::node {
namespace {

TEST(RateLimiter, CountWithinTheirWindowHoweverLongTheyGoOn) {
  containers::RateLimiter attempts(100, 4);
  const ByteView key = bytes_of("alice");
  for (std::uint64_t now_ms = 0; now_ms < 1000; now_ms += 10) {
    const bool has_capacity = now_ms % 100 < 30;
    EXPECT_EQ(attempts.is_full(key, 6, now_ms), !has_capacity) << now_ms;
    EXPECT_EQ(attempts.count(key, 6, now_ms, 2), has_capacity) << now_ms;
  }
  EXPECT_FALSE(attempts.count(bytes_of("bob"), 6, 1000, 7));
  EXPECT_TRUE(attempts.count({}, 1, 1000));
  EXPECT_FALSE(attempts.count({}, 1, 1000));
}

TEST(RateLimiter, ForgetWhoeverWasQuietLongest) {
  containers::RateLimiter attempts(1000, 2);
  std::uint64_t now_ms = 0;
  for (const std::string_view name : {"alice", "bob", "alice", "carol"})
    ASSERT_TRUE(attempts.count(bytes_of(name), 2, ++now_ms));
  EXPECT_TRUE(attempts.is_full(bytes_of("alice"), 2, now_ms));
  EXPECT_FALSE(attempts.is_full(bytes_of("bob"), 1, now_ms));
  EXPECT_TRUE(attempts.is_full(bytes_of("carol"), 1, now_ms));
}

}  // namespace
}  // namespace quorate::node
