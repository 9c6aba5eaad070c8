#include <gtest/gtest.h>

#include "proto/wire/convert.h"
#include "proto/wire/decode.h"
#include "proto/wire/details.h"
#include "proto/wire/pending_request.h"
#include "tests/support/result.h"

namespace quorate::wire {
namespace {

Details some_details() {
  return {
      {"laptop", {"auditor", "operator"}, "alice", {"admins"}, {"SHA256:a"}},
      {{"crl", "tls", {1}}, {"ssh", "ssh-users", {2}}},
      {{"admins", {3}, {"alice", "bob"}}},
      {{"https://id.example", "quorate", {"email"}, "ssh-users", "login", "{person}", "", 60, {}}},
      {{"tls", "tls-2", ByteArray<32>{4}, 5}}};
}

PendingRequest some_letter() {
  return {{1}, {2},     PendingState::ready, "alice",         "files", "releases", "a file", 3,
          4,   {"bob"}, {"carol"},           {{"dave", "no"}}};
}

TEST(WireDetails, AreReadAsTheyWereWritten) {
  EXPECT_EQ(decode(message_of(some_details())).value(), some_details());
}

TEST(WireDetails, WithControlCharactersOrOutOfOrderAreRefused) {
  v1::Details message = message_of(some_details());
  message.mutable_logins(0)->set_issuer("\x1b[2J");
  EXPECT_THAT(decode(message), FailsWith(Code::malformed));
  message = message_of(some_details());
  message.mutable_profiles()->SwapElements(0, 1);
  EXPECT_THAT(decode(message), FailsWith(Code::malformed));
}

TEST(WireDetails, LoseTheMembersFirstWhereAFrameIsTooSmall) {
  Details told = some_details();
  for (int i = 0; i < 9000; ++i) told.groups[0].members.push_back("p" + std::to_string(i));
  v1::Answer answer;
  *answer.mutable_description()->mutable_details() = message_of(told);
  ASSERT_THAT(decode_answer(encode(answer)), FailsWith(Code::too_large));
  fit_description(answer);
  told.groups[0].members.clear();
  EXPECT_EQ(decode(decode_answer(encode(answer)).value().description().details()).value(), told);
}

TEST(WireDetails, ReachNoOlderRelease) {
  v1::Answer answer;
  *answer.mutable_description()->mutable_details() = message_of(some_details());
  answer.mutable_description()->add_cards();
  downgrade(answer, encoding::Protocol::v2);
  EXPECT_EQ(answer.description().ByteSizeLong(), 0U);
}

TEST(WireLetters, AreReadAsTheyWereWritten) {
  const std::vector<PendingRequest> one = {some_letter()};
  EXPECT_EQ(decode(message_of(one)).value(), one);
}

TEST(WireLetters, TwiceOrWithControlCharactersAreRefused) {
  EXPECT_THAT(decode(message_of(std::vector{some_letter(), some_letter()})),
              FailsWith(Code::malformed));
  v1::Letters message = message_of(std::vector{some_letter()});
  message.mutable_letters(0)->mutable_declined(0)->set_reason("no\n");
  EXPECT_THAT(decode(message), FailsWith(Code::malformed));
}

TEST(WireLetters, OfAFullInboxFitAFrameAndStillNameAnApprover) {
  std::vector<PendingRequest> all(max_pending, some_letter());
  for (std::size_t i = 0; i < all.size(); ++i) {
    all[i].id[0] = static_cast<std::uint8_t>(i);
    all[i].may_approve.assign(40, "carol");
    all[i].declined.assign(5, {"dave", std::string(4 * max_reason_length, 'x')});
  }
  v1::Answer answer;
  answer.set_id(1);
  *answer.mutable_letters() = message_of(all);
  const auto read = decode(decode_answer(encode(answer)).value().letters()).value();
  ASSERT_EQ(read.size(), all.size());
  EXPECT_FALSE(read.back().may_approve.empty());
}

}  // namespace
}  // namespace quorate::wire
