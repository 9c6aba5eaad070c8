#include "client/gateway/login/sessions.h"

#include <gtest/gtest.h>

namespace quorate::login {
namespace {

const LoginTarget wiki{"https://wiki.example.com", "wiki", "use"};
const LoginTarget shop{"https://shop.example.com", "shop", "buy"};

Session session_of(const std::string& person, const std::string& browser, std::uint64_t expires_s) {
  return {std::string(100, 'e'), browser, person, expires_s};
}

TEST(Sessions, ASessionDiesWithItsAttestation) {
  Sessions sessions;
  ASSERT_TRUE(sessions.open({"key", wiki}, session_of("alice", "b", 1'300), 1'000));
  EXPECT_NE(sessions.find({"key", wiki}, 1'299), nullptr);
  EXPECT_EQ(sessions.find({"key", wiki}, 1'300), nullptr);
  EXPECT_EQ(sessions.find({"key", shop}, 1'299), nullptr);
  EXPECT_EQ(sessions.find({"other", wiki}, 1'299), nullptr);
}

TEST(Sessions, NoneBeginsAgainWhenTheClockGoesBack) {
  Sessions sessions;
  ASSERT_TRUE(sessions.open({"short", wiki}, session_of("alice", "a", 1'300), 1'000));
  ASSERT_TRUE(sessions.open({"long", wiki}, session_of("bob", "b", 1'500), 1'000));
  EXPECT_EQ(sessions.find({"none", wiki}, 1'300), nullptr);
  EXPECT_EQ(sessions.find({"short", wiki}, 1'200), nullptr);
  EXPECT_NE(sessions.find({"long", wiki}, 1'200), nullptr);
  // One that was far ahead keeps nobody out.
  EXPECT_EQ(sessions.find({"long", wiki}, 9'000), nullptr);
  ASSERT_TRUE(sessions.open({"new", wiki}, session_of("carol", "c", 1'600), 1'200));
  EXPECT_NE(sessions.find({"new", wiki}, 1'200), nullptr);
}

TEST(Sessions, ABrowserIsOnePersonsAtATime) {
  Sessions sessions;
  ASSERT_TRUE(sessions.open({"key", wiki}, session_of("alice", "a", 1'500), 1'000));
  ASSERT_TRUE(sessions.open({"key", shop}, session_of("alice", "a", 1'500), 1'000));
  ASSERT_TRUE(sessions.open({"other", wiki}, session_of("alice", "b", 1'500), 1'000));
  EXPECT_EQ(sessions.all_of("key", wiki.site, 1'000).size(), 1U);
  ASSERT_TRUE(sessions.open({"key", wiki}, session_of("bob", "a", 1'500), 1'000));
  EXPECT_EQ(sessions.find({"key", shop}, 1'000), nullptr);
  EXPECT_EQ(sessions.find({"key", wiki}, 1'000)->person, "bob");
  EXPECT_NE(sessions.find({"other", wiki}, 1'000), nullptr);
}

TEST(Sessions, OnePersonTakesNobodysRoom) {
  Sessions sessions({2, 10'000});
  ASSERT_TRUE(sessions.open({"1", wiki}, session_of("alice", "a", 1'500), 1'000));
  ASSERT_TRUE(sessions.open({"2", wiki}, session_of("alice", "b", 1'400), 1'000));
  ASSERT_TRUE(sessions.open({"3", wiki}, session_of("bob", "c", 1'300), 1'000));
  ASSERT_TRUE(sessions.open({"4", wiki}, session_of("alice", "d", 1'600), 1'000));
  EXPECT_EQ(sessions.find({"2", wiki}, 1'000), nullptr);  // would have ended first
  EXPECT_EQ(sessions.size(), 3U);
}

TEST(Sessions, WithoutRoomNobodyIsLetInAndNobodyPutOut) {
  Sessions sessions({16, 250});
  ASSERT_TRUE(sessions.open({"1", wiki}, session_of("alice", "a", 1'300), 1'000));
  ASSERT_TRUE(sessions.open({"2", wiki}, session_of("bob", "b", 1'400), 1'000));
  const Status third = sessions.open({"3", wiki}, session_of("carol", "c", 1'500), 1'000);
  ASSERT_FALSE(third);
  EXPECT_EQ(third.error().code, Code::busy);
  EXPECT_NE(sessions.find({"1", wiki}, 1'000), nullptr);
  // One has ended since.
  EXPECT_TRUE(sessions.open({"3", wiki}, session_of("carol", "c", 1'500), 1'300));
}

TEST(Sessions, LoggingOutClosesAllOfTheBrowser) {
  Sessions sessions;
  ASSERT_TRUE(sessions.open({"1", wiki}, session_of("alice", "a", 1'300), 1'000));
  ASSERT_TRUE(sessions.open({"2", shop}, session_of("alice", "a", 1'300), 1'000));
  ASSERT_TRUE(sessions.open({"3", wiki}, session_of("alice", "b", 1'300), 1'000));
  sessions.close_all_of("a");
  EXPECT_EQ(sessions.size(), 1U);
  EXPECT_NE(sessions.find({"3", wiki}, 1'000), nullptr);
}

}  // namespace
}  // namespace quorate::login
