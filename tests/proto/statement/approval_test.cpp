#include "proto/statement/request.h"

#include <gtest/gtest.h>

#include "tests/proto/statement/people.h"

namespace quorate::statement {
namespace {

Approval an_approval() { return testing::approval_of(testing::statement_of("ssh-user")); }

Approval from_until(std::uint64_t time, std::uint64_t expires) {
  Approval approval = an_approval();
  approval.time = time;
  approval.expires = expires;
  return approval;
}

TEST(Approval, DecodesToWhatWasEncoded) {
  EXPECT_EQ(decode_approval(encode(an_approval())).value(), an_approval());
}

TEST(Approval, OfAnotherSizeIsNoEvidence) {
  const auto bytes = encode(an_approval());
  EXPECT_THAT(decode_approval(ByteView(bytes).first(111)), FailsWith(Code::evidence_malformed));
  EXPECT_THAT(decode_approval(testing::joined({bytes, ByteArray<1>{}})),
              FailsWith(Code::evidence_malformed));
}

TEST(Approval, AfterTheYear9999IsMalformed) {
  constexpr std::uint64_t last = last_second;
  EXPECT_THAT(decode_approval(encode(from_until(last, last))), IsOk());
  EXPECT_THAT(decode_approval(encode(from_until(last + 1, last))), FailsWith(Code::malformed));
  EXPECT_THAT(decode_approval(encode(from_until(last, last + 1))), FailsWith(Code::malformed));
}

TEST(Approval, CountsFromTwoMinutesBeforeItsTimeUntilItExpires) {
  const Approval approval = from_until(1'000, 2'000);
  EXPECT_THAT(check_approval_time(approval, 879), FailsWith(Code::approval_expired));
  EXPECT_THAT(check_approval_time(approval, 880), IsOk());
  EXPECT_THAT(check_approval_time(approval, 1'999), IsOk());
  EXPECT_THAT(check_approval_time(approval, 2'000), FailsWith(Code::approval_expired));
}

TEST(Approval, CountsForAtMostSevenDays) {
  EXPECT_THAT(check_approval_time(from_until(1'000, 1'000 + longest_approval_s), 1'000), IsOk());
  EXPECT_THAT(check_approval_time(from_until(1'000, 1'001 + longest_approval_s), 1'000),
              FailsWith(Code::approval_expired));
}

TEST(Approval, ThatExpiresBeforeItsTimeNeverWraps) {
  EXPECT_THAT(check_approval_time(from_until(1'000, 950), 900), IsOk());
  EXPECT_THAT(check_approval_time(from_until(1'000, 0), 900), FailsWith(Code::approval_expired));
}

}  // namespace
}  // namespace quorate::statement
