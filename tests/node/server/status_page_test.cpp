#include "node/server/status_page.h"

#include <gmock/gmock.h>

#include "proto/ledger/receipt.h"
#include "tests/proto/ledger/records.h"

namespace quorate::node {
namespace {

using ledger::Verdict;
using status::Outcome;
using testing::a_refusal;
using testing::filled;
using ::testing::IsEmpty;
using ::testing::SizeIs;

constexpr std::uint64_t noon_ms = 1'767'268'800'000;
constexpr std::uint64_t noon_s = noon_ms / 1000;

Bytes signed_bytes(const Verdict& verdict) {
  SecretBytes<32> seed;
  std::ranges::fill(seed.writable(), std::uint8_t{7});
  const ed25519::SigningKey identity(seed);
  return encode(ledger::sign_verdict({identity.public_key().bytes(), noon_ms, verdict}, identity));
}

Answer refused(Code code, const Verdict& verdict) {
  Refused answer{{{code, "alice may not"}}};
  answer.verdict = signed_bytes(verdict);
  return answer;
}

wire::PendingRequest letter_until(std::uint8_t request, std::uint64_t until_s) {
  return {filled(request),
          {},
          wire::PendingState::waiting,
          "bob",
          "release-files",
          "releases",
          "the file app.tar",
          noon_s,
          until_s,
          {},
          {"carol"}};
}

status::Overview validation(StatusPage& page,
                            std::vector<wire::PendingRequest> pending_requests = {},
                            ShowNames names = ShowNames::no) {
  Description self{};
  self.pending_requests = std::move(pending_requests);
  self.name = "alpha";
  self.operator_name = "ops-a";
  self.custody_state = "ready";
  return page.overview(Answer(self), "demo", noon_ms, noon_ms, names);
}

TEST(StatusPage, CountsLooksByMethodAndCode) {
  StatusPage page;
  page.count_validation(acme::Method::http_01, Validated{});
  page.count_validation(acme::Method::http_01, Validated{});
  page.count_validation(std::nullopt, Refused{{{Code::field_not_allowed, ""}}});
  const status::ValidationCounts counted = validation(page).validations;
  EXPECT_EQ(counted.at({"http-01", "seen"}), 2U);
  EXPECT_EQ(counted.at({"unknown", "field_not_allowed"}), 1U);
}

TEST(StatusPage, ARequestWaitsUntilItIsApprovedOrExpires) {
  StatusPage page;
  wire::PendingRequest approved = letter_until(3, noon_s + 60);
  approved.state = wire::PendingState::ready;
  const auto waiting = validation(page, {letter_until(1, noon_s + 90), letter_until(2, noon_s + 60),
                                         approved, letter_until(4, noon_s)})
                           .waiting;
  ASSERT_THAT(waiting, SizeIs(2));
  EXPECT_EQ(waiting.front().command(), "quorate approve 0202020202020202");  // it ends first
}

TEST(StatusPage, APublicPageSaysNeitherWhoAsksNorForWhat) {
  StatusPage page;
  const std::vector<wire::PendingRequest> pending_requests = {letter_until(1, noon_s + 60)};
  const status::Waiting own = validation(page, pending_requests, ShowNames::yes).waiting.at(0);
  EXPECT_EQ(own.requester, "bob");
  EXPECT_EQ(own.about, "the file app.tar, under releases");
  EXPECT_THAT(own.may_approve, SizeIs(1));
  const status::Waiting open = validation(page, pending_requests, ShowNames::no).waiting.at(0);
  EXPECT_EQ(open.requester, "");
  EXPECT_EQ(open.about, "a request under releases");
  EXPECT_THAT(open.may_approve, IsEmpty());
}

TEST(StatusPage, ShowsCodesAndNeverReasons) {
  StatusPage page;
  page.count(refused(Code::principal_not_allowed, a_refusal()), noon_ms, 0);
  const status::Overview overview = validation(page);
  ASSERT_THAT(overview.tally.recent(), SizeIs(1));
  EXPECT_EQ(overview.tally.recent().front().outcome, Outcome::refused);
  EXPECT_EQ(overview.tally.recent().front().code, "principal_not_allowed");
  EXPECT_EQ(overview.tally.recent().front().about.find("alice"), std::string::npos);
}

TEST(StatusPage, ARefusalThatWasOnlyCountedIsCountedHereToo) {
  StatusPage page;
  page.count(Refused{{{Code::custody_unavailable, "no token"}}}, noon_ms, 0);
  EXPECT_EQ(validation(page).tally.total(Outcome::refused), 1);
}

}  // namespace
}  // namespace quorate::node
