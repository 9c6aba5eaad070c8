#include "client/signing/pending_requests.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "client/signing/signer_pool.h"
#include "proto/statement/request.h"
#include "proto/statement/statement.h"
#include "tests/support/person.h"
#include "tests/support/seeded_entropy.h"

namespace quorate::signing {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;

constexpr std::uint64_t noon = 1'800'000'000;
constexpr std::size_t two = 2;

class InboxAnswer : public ::testing::Test {
 protected:
  statement::Request asked_for(const std::string& label) const {
    const statement::Statement asked{statement::Kind::file,
                                     root,
                                     "files",
                                     "",
                                     {1, 2, 3},
                                     noon,
                                     noon + 86'400,
                                     statement::File{"file", {}, 11, label}};
    statement::Request made{statement::compose(asked).value(), {}};
    made.evidence.push_back({statement::requester_evidence,
                             bob.sshsig(statement::requester_namespace, made.statement)});
    return made;
  }

  statement::Evidence approval_by(const testing::Person& who, const statement::Request& of,
                                  std::uint64_t expires = noon + 3'600) const {
    const auto body = statement::encode(
        statement::Approval{statement::request_id(of.statement), root, noon, expires, {}});
    Bytes data(body.begin(), body.end());
    append(data, who.sshsig(statement::approval_namespace, body));
    return {statement::approval_evidence, data};
  }

  static statement::Request with(statement::Request all, const statement::Evidence& one) {
    EXPECT_TRUE(statement::add_evidence(all, one).has_value());
    return all;
  }

  // Of three nodes that agree.
  std::vector<PendingEntry> held_by_all() const {
    const wire::PendingRequest pending{statement::request_id(release.statement),
                                       statement::encode(release),
                                       wire::PendingState::waiting,
                                       "bob",
                                       "release-files",
                                       "files",
                                       "release.tar",
                                       noon,
                                       noon + 86'400,
                                       {},
                                       {"carol", "dave"}};
    return {{"alpha", pending}, {"bravo", pending}, {"charlie", pending}};
  }

  testing::SeededEntropy entropy{1};
  const statement::RootId root = ed25519::SigningKey::draw(entropy).public_key().bytes();
  const testing::Person bob{ed25519::SigningKey::draw(entropy)};
  const testing::Person carol{ed25519::SigningKey::draw(entropy)};
  const testing::Person stranger{ed25519::SigningKey::draw(entropy)};
  const statement::Request release = asked_for("release.tar");
  std::vector<PendingEntry> held = held_by_all();
};

TEST_F(InboxAnswer, OneNodeChangesNothingOfWhatTheOthersSay) {
  wire::PendingRequest& lie = held[0].pending;
  lie.requester = "alice";
  lie.what = "harmless.txt";
  lie.state = wire::PendingState::signed_;
  lie.approved_by = {"carol", "carol"};
  lie.may_approve = {};
  lie.declined = {{"dave", "no"}, {"dave", "no"}};
  lie.since = 1;
  const PendingSummary summary = summarize(held, two);
  EXPECT_EQ(summary.requester, "bob");
  EXPECT_EQ(summary.what, "release.tar");
  EXPECT_EQ(summary.state, wire::PendingState::waiting);
  EXPECT_EQ(summary.since, noon);
  EXPECT_THAT(summary.approved_by, IsEmpty());
  EXPECT_THAT(summary.declined, IsEmpty());
  EXPECT_THAT(summary.may_approve, ElementsAre("carol", "dave"));
  EXPECT_TRUE(summary.is_confirmed);
  EXPECT_FALSE(summary.is_hopeless);
}

TEST_F(InboxAnswer, ANodeThatRepeatsALetterCountsOnce) {
  const std::vector<PendingSummary> all = summarize_each(std::vector{held[0], held[0]}, two);
  ASSERT_EQ(all.size(), 1U);
  EXPECT_FALSE(all[0].is_confirmed);
  EXPECT_EQ(all[0].requester, std::nullopt);
  EXPECT_THAT(all[0].nodes, ElementsAre("alpha"));
}

TEST_F(InboxAnswer, LettersOfDifferentRequestsDoNotConfirmEachOther) {
  held[2].pending.id[0] ^= 1;
  const std::vector<PendingSummary> all = summarize_each(held, two);
  ASSERT_EQ(all.size(), 2U);
  for (const PendingSummary& one : all) EXPECT_EQ(one.is_confirmed, one.id == held[0].pending.id);
}

TEST_F(InboxAnswer, AWaitIsHopelessWhenAThresholdKnowNobodyWhoCouldApprove) {
  held[0].pending.may_approve = held[1].pending.may_approve = {};
  EXPECT_TRUE(summarize(held, two).is_hopeless);
  held[0].pending.state = held[1].pending.state = wire::PendingState::ready;
  EXPECT_FALSE(summarize(held, two).is_hopeless);
}

TEST_F(InboxAnswer, TypedTextCannotSteerATerminal) {
  for (PendingEntry& one : held) {
    one.pending.what = "a\x1b[2J";
    one.pending.requester = "bob\r";
    one.pending.declined = {{"dave", "no\ncarol approved"}};
  }
  const PendingSummary summary = summarize(held, two);
  EXPECT_EQ(summary.what, "a\\x1b[2J");
  EXPECT_EQ(summary.requester, "bob\\x0d");
  EXPECT_THAT(summary.declined, ElementsAre(wire::Declined{"dave", "no\\x0acarol approved"}));
}

TEST_F(InboxAnswer, NoNumberOfNodesCanPutAnotherRequestUnderAnId) {
  held[0].pending.request = held[1].pending.request = statement::encode(asked_for("other.tar"));
  EXPECT_EQ(request_of(held), release);
  held.pop_back();
  EXPECT_EQ(request_of(held), std::nullopt);
}

TEST_F(InboxAnswer, AnApprovalThatOneNodeHasIsDoubtfulAndOneThatTwoHaveIsAgreed) {
  const statement::Evidence good = approval_by(carol, release);
  held[0].pending.request = statement::encode(with(release, approval_by(stranger, release)));
  held[1].pending.request = held[2].pending.request = statement::encode(with(release, good));
  const NewApprovals found = new_approvals(release, held, two, noon);
  EXPECT_EQ(found.agreed, std::vector{good});
  ASSERT_EQ(found.doubtful.size(), 1U);
  EXPECT_EQ(found.doubtful[0].node, "alpha");
  EXPECT_TRUE(new_approvals(with(release, good), held, two, noon).agreed.empty());
}

TEST_F(InboxAnswer, AnApprovalIsSoundOnlyForItsRequestWithItsSignatureAndInItsTime) {
  statement::Evidence approval = approval_by(carol, release);
  EXPECT_TRUE(is_sound_approval(approval, release, noon));
  EXPECT_FALSE(is_sound_approval(approval, release, noon + 3'600));
  EXPECT_FALSE(is_sound_approval(approval, asked_for("other.tar"), noon));
  approval.data[statement::approval_size - 1] ^= 1;
  EXPECT_FALSE(is_sound_approval(approval, release, noon));
}

TEST_F(InboxAnswer, ANewApprovalTakesThePlaceOfOneThatHasExpired) {
  statement::Request kept = with(release, approval_by(carol, release, noon + 60));
  const std::vector fresh{approval_by(carol, release)};
  EXPECT_TRUE(add_approvals(kept, fresh, noon + 120));
  EXPECT_EQ(kept, with(release, fresh[0]));
  EXPECT_FALSE(add_approvals(kept, fresh, noon + 120));
}

TEST(RequestIds, HaveFourToSixtyFourHexDigitsInAnyCase) {
  EXPECT_EQ(parse_pending_id("3FA9c"), "3fa9c");
  for (const std::string& wrong :
       std::vector<std::string>{"", "3fa", "3fa9.request", std::string(65, 'a')})
    EXPECT_EQ(parse_pending_id(wrong), std::nullopt) << wrong;
}

TEST(Pauses, DoubleForEachNodeUpToTheLongest) {
  Pauses pauses(4'000);
  std::vector<std::uint64_t> turns;
  for (std::uint64_t now_ms = 0; now_ms <= 10'000; now_ms += 1'000) {
    if (pauses.claim_attempt("alpha", now_ms)) turns.push_back(now_ms);
  }
  EXPECT_EQ(turns, (std::vector<std::uint64_t>{0, 2'000, 6'000, 10'000}));
  EXPECT_TRUE(pauses.claim_attempt("bravo", 10'000));
}

}  // namespace
}  // namespace quorate::signing
