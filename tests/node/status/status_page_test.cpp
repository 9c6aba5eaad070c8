#include "node/status/status_page.h"

#include <gmock/gmock.h>

#include "proto/record/signed_verdict.h"
#include "tests/proto/record/records.h"

namespace quorate::node {
namespace {

using record::Verdict;
using status::Outcome;
using testing::a_pending;
using testing::a_refusal;
using testing::an_approval;
using testing::filled;
using ::testing::IsEmpty;
using ::testing::SizeIs;

constexpr std::uint64_t noon_ms = 1'767'268'800'000;
constexpr std::uint64_t noon_s = noon_ms / 1000;

Bytes signed_bytes(const Verdict& verdict) {
  SecretBytes<32> seed;
  std::ranges::fill(seed.writable(), std::uint8_t{7});
  const ed25519::SigningKey identity(seed);
  return encode(record::sign_verdict({identity.public_key().bytes(), noon_ms, verdict}, identity));
}

Answer refused(Code code, const Verdict& verdict) {
  Refused answer{{{code, "alice may not"}}};
  answer.verdict = signed_bytes(verdict);
  return answer;
}

Answer approved(const Verdict& verdict) { return PartialAnswer{{}, signed_bytes(verdict), {}}; }

Verdict pending_until(std::uint8_t request, std::uint64_t until_s) {
  Verdict verdict = a_pending();
  verdict.request_id = filled(request);
  verdict.not_after = until_s;
  return verdict;
}

status::Overview look(StatusPage& page, std::uint64_t now_ms = noon_ms) {
  Description self{};
  self.name = "alpha";
  self.operator_name = "ops-a";
  self.custody_state = "ready";
  return page.overview(Answer(self), "demo", noon_ms, now_ms);
}

TEST(StatusPage, CountsLooksByMethodAndCode) {
  StatusPage page;
  page.count_look(acme::Method::http_01, Sighted{});
  page.count_look(acme::Method::http_01, Sighted{});
  page.count_look(std::nullopt, Refused{{{Code::field_not_allowed, ""}}});
  const status::LookCounts counted = look(page).looks;
  EXPECT_EQ(counted.at({"http-01", "seen"}), 2U);
  EXPECT_EQ(counted.at({"unknown", "field_not_allowed"}), 1U);
}

TEST(StatusPage, ARequestWaitsUntilItIsApprovedOrExpires) {
  StatusPage page;
  page.count(refused(Code::approval_missing, pending_until(1, noon_s + 60)), noon_ms, 0);
  page.count(refused(Code::approval_missing, pending_until(2, noon_s + 90)), noon_ms, 0);
  ASSERT_THAT(look(page).waiting, SizeIs(2));
  EXPECT_EQ(look(page).waiting.front().request, "0101010101010101");
  EXPECT_THAT(look(page, noon_ms + 60'000).waiting, SizeIs(1));

  Verdict agreed = an_approval();
  agreed.request_id = filled(2);
  page.count(approved(agreed), noon_ms, 0);
  EXPECT_THAT(look(page, noon_ms + 60'000).waiting, IsEmpty());
}

TEST(StatusPage, RemembersAcrossARestartWhatWaits) {
  StatusPage page;
  page.remember(record::encode({filled(9), noon_ms, pending_until(1, noon_s + 60)}));
  EXPECT_THAT(look(page).waiting, SizeIs(1));
  EXPECT_EQ(look(page).tally.total(Outcome::waiting), 0);  // counted since the start only
}

TEST(StatusPage, ShowsCodesAndNeverReasons) {
  StatusPage page;
  page.count(refused(Code::principal_not_allowed, a_refusal()), noon_ms, 0);
  const status::Overview overview = look(page);
  ASSERT_THAT(overview.tally.recent(), SizeIs(1));
  EXPECT_EQ(overview.tally.recent().front().outcome, Outcome::refused);
  EXPECT_EQ(overview.tally.recent().front().code, "principal_not_allowed");
  EXPECT_EQ(overview.tally.recent().front().about.find("alice"), std::string::npos);
}

TEST(StatusPage, ARefusalThatWasOnlyCountedIsCountedHereToo) {
  StatusPage page;
  page.count(Refused{{{Code::custody_unavailable, "no token"}}}, noon_ms, 0);
  EXPECT_EQ(look(page).tally.total(Outcome::refused), 1);
}

TEST(StatusPage, NobodyFillsTheMemoryWithRequestsThatWait) {
  StatusPage page;
  for (std::uint8_t i = 1; i < 200; ++i) {
    page.count(refused(Code::approval_missing, pending_until(i, noon_s + i)), noon_ms, 0);
  }
  const status::Overview overview = look(page);
  ASSERT_THAT(overview.waiting, SizeIs(StatusPage::waiting_limit));
  EXPECT_EQ(overview.waiting.back().until_s, noon_s + 199);  // what expires last is kept
}

}  // namespace
}  // namespace quorate::node
