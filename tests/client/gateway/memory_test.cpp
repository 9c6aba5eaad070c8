#include "client/gateway/memory.h"

#include <gtest/gtest.h>

#include "tests/support/failing_disk.h"
#include "tests/support/temporary_folder.h"

namespace quorate::gateway {
namespace {

using Answer = attestation::ReplayMemory::Answer;
constexpr std::uint64_t now = 1'800'000'000;

class MemoryTest : public ::testing::Test {
 protected:
  void SetUp() override { reopen(); }
  void reopen() {
    memory_.reset();
    auto memory = Memory::open(folder_ / "gateway.db");
    ASSERT_TRUE(memory) << memory.error().message;
    memory_ = *std::move(memory);
  }
  // In a batch of its own.
  Answer use(const std::string& jti, std::uint64_t until_s, std::uint64_t now_s = now) {
    EXPECT_TRUE(memory_->begin(now_s));
    const auto answer = memory_->remember(jti, until_s);
    EXPECT_TRUE(answer);
    EXPECT_TRUE(memory_->commit());
    return answer.value_or(Answer::fresh);
  }

  testing::TemporaryFolder folder_;
  std::unique_ptr<Memory> memory_;
};

TEST_F(MemoryTest, RemembersWhatWasUsedAcrossRestarts) {
  EXPECT_EQ(use("a", now + 60), Answer::fresh);
  EXPECT_EQ(use("a", now + 60), Answer::seen);
  reopen();
  EXPECT_EQ(use("a", now + 60), Answer::seen);
  EXPECT_EQ(use("b", now + 60), Answer::fresh);
}

TEST_F(MemoryTest, LetsOnlyOneOfABatchBeTheFirst) {
  ASSERT_TRUE(memory_->begin(now));
  EXPECT_EQ(memory_->remember("a", now + 60).value(), Answer::fresh);
  EXPECT_EQ(memory_->remember("a", now + 60).value(), Answer::seen);
  ASSERT_TRUE(memory_->commit());
}

TEST_F(MemoryTest, SaysThatItForgotThoughTheClockIsSetBack) {
  EXPECT_EQ(use("a", now + 60), Answer::fresh);
  EXPECT_EQ(use("b", now + 999, now + 100), Answer::fresh);  // forgets `a`
  reopen();
  EXPECT_EQ(use("a", now + 60, now), Answer::forgotten);
  EXPECT_EQ(use("c", now + 60, now), Answer::forgotten);
  EXPECT_EQ(use("c", now + 200, now), Answer::fresh);
}

// Nor is anybody let in twice for it.
TEST_F(MemoryTest, RecoversFromAClockThatWasFarAhead) {
  constexpr std::uint64_t wrong = now + 3'000'000'000;
  EXPECT_EQ(use("a", now + 600), Answer::fresh);
  EXPECT_EQ(use("b", wrong + 600, wrong), Answer::fresh);
  reopen();
  EXPECT_EQ(use("a", now + 600, now + 60), Answer::forgotten);
  EXPECT_EQ(use("b", wrong + 600, now + 60), Answer::seen);
  EXPECT_EQ(use("c", now + 660, now + 60), Answer::fresh);
  EXPECT_EQ(use("c", now + 660, now + 60), Answer::seen);
}

TEST_F(MemoryTest, TakesNothingThatABackupCannotKnowOf) {
  ASSERT_TRUE(memory_->forget_until(now + 3600));
  reopen();
  EXPECT_EQ(use("a", now + 3599), Answer::forgotten);
  EXPECT_EQ(use("b", now + 3600), Answer::fresh);
  // Said once by a wrong clock, and again by the right one.
  ASSERT_TRUE(memory_->forget_until(now + 3'000'000'000));
  EXPECT_EQ(use("c", now + 3600), Answer::forgotten);
  ASSERT_TRUE(memory_->forget_until(now + 3600));
  reopen();
  EXPECT_EQ(use("c", now + 3600), Answer::fresh);
}

TEST_F(MemoryTest, EndsSessionsForGoodThoughTheClockGoesBack) {
  const auto find = [this](std::uint8_t secret, std::uint64_t now_s) {
    EXPECT_TRUE(memory_->begin(now_s));
    const auto found = memory_->session({secret});
    EXPECT_TRUE(found);
    EXPECT_TRUE(memory_->commit());
    return found && found->has_value();
  };
  StoredSession session{"{}", {statement::AccessPayload::Confirmation::ssh, "SHA256:x"}};
  ASSERT_TRUE(memory_->begin(now));
  session.expires_s = now + 60;
  ASSERT_TRUE(memory_->keep({1}, session));
  session.expires_s = now + 600;
  ASSERT_TRUE(memory_->keep({2}, session));
  ASSERT_TRUE(memory_->commit());
  EXPECT_TRUE(find(1, now + 59));
  find(2, now + 60);
  EXPECT_FALSE(find(1, now));
  EXPECT_TRUE(find(2, now));
}

TEST_F(MemoryTest, LetsNobodyInWhileTheDiskFails) {
  testing::FailingDisk disk;
  reopen();
  EXPECT_EQ(use("a", now + 60), Answer::fresh);
  disk.fail_syncs();
  ASSERT_TRUE(memory_->begin(now));
  ASSERT_TRUE(memory_->remember("b", now + 60));
  EXPECT_FALSE(memory_->commit());
  disk.heal();
  EXPECT_EQ(use("a", now + 60), Answer::seen);
}

TEST_F(MemoryTest, KeepsSessionsAndCertificatesUntilTheyExpire) {
  const encoding::Hash secret{1};
  const StoredSession session{"{}",
                              {statement::AccessPayload::Confirmation::ssh, "SHA256:x"},
                              StoredSession::Proof::at_the_door,
                              now + 60};
  ASSERT_TRUE(memory_->begin(now));
  ASSERT_TRUE(memory_->keep(secret, session));
  ASSERT_TRUE(memory_->keep_deposit("SHA256:key", "ssh/a", "{2}", now + 60));
  ASSERT_TRUE(memory_->keep_deposit("SHA256:key", "ssh/a", "{1}", now + 59));
  ASSERT_TRUE(memory_->commit());
  reopen();
  const auto found = memory_->session(secret);
  ASSERT_TRUE(found && *found);
  EXPECT_EQ((*found)->envelope, "{}");
  EXPECT_EQ((*found)->key, session.key);
  EXPECT_EQ((*found)->proof, StoredSession::Proof::at_the_door);
  EXPECT_EQ(memory_->session({2}).value(), std::nullopt);
  EXPECT_EQ(memory_->deposit("SHA256:key", "ssh/a").value(), "{2}");
  EXPECT_EQ(memory_->deposit("SHA256:other", "ssh/a").value(), std::nullopt);
  use("later", now + 999, now + 100);
  EXPECT_EQ(memory_->session(secret).value(), std::nullopt);
  EXPECT_EQ(memory_->deposit("SHA256:key", "ssh/a").value(), std::nullopt);
}

TEST_F(MemoryTest, KeepsBundlesAndListsInTheirOrder) {
  ASSERT_TRUE(memory_->keep(Memory::Trust::bundle, {"one", "two"}));
  ASSERT_TRUE(memory_->keep(Memory::Trust::list, {"list"}));
  ASSERT_TRUE(memory_->keep(Memory::Trust::bundle, {"three"}));
  reopen();
  EXPECT_EQ(memory_->kept(Memory::Trust::bundle).value(),
            (std::vector<std::string>{"one", "two", "three"}));
  EXPECT_EQ(memory_->kept(Memory::Trust::list).value(), std::vector<std::string>{"list"});
}

TEST_F(MemoryTest, BelongsToOneProcess) {
  const auto second = Memory::open(folder_ / "gateway.db");
  ASSERT_FALSE(second);
  EXPECT_EQ(second.error().code, Code::io);
}

}  // namespace
}  // namespace quorate::gateway
