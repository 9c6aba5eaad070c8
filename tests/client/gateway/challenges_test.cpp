#include "client/gateway/proofs.h"

#include <gtest/gtest.h>

#include "tests/support/seeded_entropy.h"

namespace quorate::gateway {
namespace {

constexpr std::uint64_t noon = 1'800'000'000;

class ChallengesTest : public ::testing::Test {
 protected:
  Challenges::Key key() {
    Challenges::Key key;
    entropy_.fill(key.writable());
    return key;
  }
  std::string give(std::uint64_t now_s = noon) { return challenges_.give(entropy_, now_s); }

  testing::SeededEntropy entropy_{11};
  Challenges challenges_{key(), 3};
};

TEST_F(ChallengesTest, AreOpenForFiveMinutes) {
  const std::string challenge = give();
  EXPECT_TRUE(challenges_.is_open(challenge, noon));
  EXPECT_TRUE(challenges_.is_open(challenge, noon + Challenges::ttl_s - 1));
  EXPECT_FALSE(challenges_.is_open(challenge, noon + Challenges::ttl_s));
  EXPECT_FALSE(challenges_.is_open(challenge, noon - 1));
  EXPECT_NE(give(), challenge);
}

TEST_F(ChallengesTest, AreThisProcesssAlone) {
  const Challenges other(key());
  EXPECT_FALSE(other.is_open(give(), noon));
  std::string challenge = give();
  for (const std::size_t place : {0U, 15U, 16U, 47U, 48U, 111U}) {
    std::string changed = challenge;
    changed[place] = changed[place] == '0' ? '1' : '0';
    EXPECT_FALSE(challenges_.is_open(changed, noon)) << place;
  }
  for (const std::string& text : {std::string(), challenge + "00", challenge.substr(2)}) {
    EXPECT_FALSE(challenges_.is_open(text, noon)) << text;
  }
}

TEST_F(ChallengesTest, LetSomebodyInOnce) {
  const std::string used = give();
  const std::string other = give();
  challenges_.use(used, noon);
  EXPECT_FALSE(challenges_.is_open(used, noon));
  EXPECT_TRUE(challenges_.is_open(other, noon));
}

// Also where the clock goes back after their time was over.
TEST_F(ChallengesTest, AreNeverOpenAgain) {
  const std::string used = give();
  challenges_.use(used, noon);
  challenges_.use(give(noon + 1000), noon + 1000);
  EXPECT_EQ(challenges_.remembered(), 1U);
  EXPECT_FALSE(challenges_.is_open(used, noon));
}

TEST_F(ChallengesTest, TakeNoMoreMemoryThanTheLimit) {
  std::vector<std::string> used;
  for (std::uint64_t i = 0; i < 5; ++i) {
    used.push_back(give(noon + i));
    challenges_.use(used.back(), noon + 5);
  }
  EXPECT_EQ(challenges_.remembered(), 3U);
  for (const std::string& challenge : used) {
    EXPECT_FALSE(challenges_.is_open(challenge, noon + 5)) << challenge;
  }
  EXPECT_TRUE(challenges_.is_open(give(noon + 5), noon + 5));
}

}  // namespace
}  // namespace quorate::gateway
