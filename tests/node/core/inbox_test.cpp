#include "node/core/inbox.h"

#include <gtest/gtest.h>

#include "node/store/pending_requests.h"
#include "tests/support/result.h"
#include "tests/support/temporary_folder.h"

namespace quorate::node {
namespace {

class FullInbox : public ::testing::Test {
 protected:
  static ByteArray<32> id_of(std::size_t number) {
    return {static_cast<std::uint8_t>(number), static_cast<std::uint8_t>(number / 256)};
  }
  Status put(std::size_t number, const std::string& requester,
             wire::PendingState state = wire::PendingState::waiting) {
    return inbox_.put(
        {.id = id_of(number), .state = state, .requester = requester, .root = "r", .not_after = 9},
        bytes_of("request"), 1);
  }
  void fill(std::size_t count) {
    for (std::size_t i = 0; i < count; ++i)
      ASSERT_THAT(put(i, "p" + std::to_string(i / Inbox::max_per_requester)), IsOk());
  }

  testing::TemporaryFolder folder_;
  std::unique_ptr<store::Store> store_ = store::Store::open(folder_ / "node.db").value();
  Inbox inbox_{*store_, [](const std::string& name) { return name == "operator"; }};
};

TEST_F(FullInbox, HasRoomForANewcomerAtTheCostOfWhoeverHasMost) {
  fill(wire::max_pending);
  ASSERT_THAT(put(1000, "newcomer"), IsOk());
  EXPECT_EQ(inbox_.find(id_of(0)), nullptr);
  Inbox again(*store_);
  ASSERT_THAT(again.load(), IsOk());
  EXPECT_EQ(again.pending_requests(), inbox_.pending_requests());
  EXPECT_EQ(again.pending_requests().size(), wire::max_pending);
}

TEST_F(FullInbox, GivesAnOperatorRoomThatNobodyElseTakesBack) {
  for (std::size_t i = 0; i < wire::max_pending; ++i)
    ASSERT_THAT(put(i, "p" + std::to_string(i)), IsOk());
  for (std::size_t i = 0; i < Inbox::max_per_requester; ++i)
    ASSERT_THAT(put(1000 + i, "operator"), IsOk());
  EXPECT_THAT(put(2000, "operator"), FailsWith(Code::rate_limited));
  EXPECT_THAT(put(2001, "newcomer"), FailsWith(Code::rate_limited));
}

TEST_F(FullInbox, DropsWhatIsSignedAndNothingThatWaits) {
  fill(Inbox::max_per_requester);
  EXPECT_THAT(put(1000, "p0"), FailsWith(Code::rate_limited));
  ASSERT_THAT(put(5, "p0", wire::PendingState::signed_), IsOk());
  ASSERT_THAT(put(1000, "p0"), IsOk());
  EXPECT_EQ(inbox_.find(id_of(5)), nullptr);
}

TEST_F(FullInbox, KeepsNothingOnDiskOfWhatHasExpired) {
  fill(2);
  ASSERT_THAT(inbox_.tidy(9), IsOk());
  EXPECT_TRUE(store::pending_notes(store_->database()).value().empty());
}

TEST_F(FullInbox, IsWhatAnotherReplicaHasMadeOfItAfterEachLoad) {
  fill(Inbox::max_per_requester);
  Inbox other(*store_);
  ASSERT_THAT(other.load(), IsOk());
  ASSERT_THAT(put(5, "p0", wire::PendingState::signed_), IsOk());
  ASSERT_THAT(put(6, "p0", wire::PendingState::signed_), IsOk());
  ASSERT_THAT(put(1000, "p0"), IsOk());
  ASSERT_THAT(other.load(), IsOk());
  EXPECT_EQ(other.pending_requests(), inbox_.pending_requests());
}

}  // namespace
}  // namespace quorate::node
