// Asks that are handed over together: one sync, one checkpoint, and nobody pays for another.

#include <gtest/gtest.h>

#include "crypto/frost/aggregator.h"
#include "proto/ceremony/signing_session.h"
#include "proto/ledger/receipt.h"
#include "proto/statement/statement.h"
#include "tests/cores/quorum_fixture.h"

namespace quorate::testing {
namespace {

class Batches : public ::testing::Test {
 protected:
  void SetUp() override {
    auto made = world_.create_root("files", "file");
    ASSERT_TRUE(made);
    files_ = std::move(made);
  }
  node::ClientCall call(const Bytes& request) {
    return {world_.desk.public_key(),
            node::SignCall{request, files_->root_id(), 1,
                           frost::encoded(world_.commitments(*files_, {0, 1}))}};
  }
  node::ClientCall new_call() {
    return call(world_.request_for(world_.file_statement(*files_), world_.requester));
  }
  std::vector<std::optional<node::Answer>> hand_over(const std::vector<node::ClientCall>& calls) {
    return world_.hosts[0]->core().handle(calls, world_.now());
  }
  static bool is_signed(const std::optional<node::Answer>& answer) {
    return answer && std::holds_alternative<node::PartialAnswer>(*answer);
  }
  static ledger::Checkpoint checkpoint_of(const node::Answer& answer,
                                          const ed25519::Point& identity) {
    const auto verdict =
        ledger::decode_signed_verdict(std::get<node::PartialAnswer>(answer).verdict).value();
    const auto receipt = ledger::decode_receipt(verdict.receipt).value();
    return ledger::check(receipt, verdict.record, "test/alpha", identity).value();
  }

  QuorumFixture world_;
  std::optional<ceremony::EpochRecord> files_;
};

TEST_F(Batches, StandUnderOneCheckpoint) {
  std::vector<node::ClientCall> calls;
  for (int i = 0; i < 20; ++i) calls.push_back(new_call());
  const auto answers = hand_over(calls);
  ASSERT_EQ(answers.size(), 20u);
  const ed25519::Point& identity = world_.hosts[0]->identity();
  for (const auto& answer : answers) {
    ASSERT_TRUE(is_signed(answer));
    EXPECT_EQ(checkpoint_of(*answer, identity), checkpoint_of(*answers[0], identity));
  }
  EXPECT_EQ(checkpoint_of(*answers[0], identity).tree.size, world_.hosts[0]->records());
}

TEST_F(Batches, AnswerInTheirOrderWhateverIsBetweenThem) {
  std::vector<node::ClientCall> calls = {new_call(),
                                         {world_.desk.public_key(), node::Describe{}},
                                         call({1, 2, 3}),
                                         {world_.desk.public_key(), node::Commit{{}, 1, 1}},
                                         new_call()};
  const auto answers = hand_over(calls);
  EXPECT_TRUE(is_signed(answers[0]));
  EXPECT_TRUE(std::holds_alternative<node::Description>(*answers[1]));
  EXPECT_EQ(code_of(*answers[2]), Code::malformed);
  EXPECT_EQ(code_of(*answers[3]), Code::unknown_root);
  EXPECT_TRUE(is_signed(answers[4]));
}

TEST_F(Batches, AreNotSplitByAsksForCommitments) {
  const auto for_pairs = [this](std::uint32_t count) {
    return node::ClientCall{world_.desk.public_key(), node::Commit{files_->root_id(), 1, count}};
  };
  const auto answers =
      hand_over({new_call(), for_pairs(1), for_pairs(0), for_pairs(3), new_call()});
  ASSERT_TRUE(is_signed(answers[0]) && is_signed(answers[4]));
  const ed25519::Point& identity = world_.hosts[0]->identity();
  EXPECT_EQ(checkpoint_of(*answers[0], identity), checkpoint_of(*answers[4], identity));
  EXPECT_EQ(std::get<node::Commitments>(*answers[1]).pairs.size(), 1U);
  EXPECT_EQ(code_of(*answers[2]), Code::malformed);
  EXPECT_EQ(std::get<node::Commitments>(*answers[3]).pairs.size(), 3U);
}

TEST_F(Batches, OneCommitmentServesOneOfThem) {
  const node::ClientCall twice = new_call();
  const auto answers = hand_over({twice, twice, new_call()});
  EXPECT_TRUE(is_signed(answers[0]));
  EXPECT_EQ(code_of(*answers[1]), Code::nonce_unknown);
  EXPECT_TRUE(is_signed(answers[2]));
}

TEST_F(Batches, APointOutsideTheGroupRefusesOnlyItsOwnAsk) {
  std::vector<node::ClientCall> calls = {new_call(), new_call(), new_call(), new_call()};
  const node::ClientCall unspoiled = calls[1];
  // Of mixed order: the negative of both coordinates, which adds the point of order 2.
  ByteArray<32>& foreign = std::get<node::SignCall>(calls[1].call).commitments->back().binding;
  const unsigned sign = foreign[31] & 0x80U;
  unsigned borrow = 0;
  for (std::size_t i = 0; i < foreign.size(); ++i) {
    const unsigned of_p = i == 0 ? 0xed : i == 31 ? 0x7f : 0xff;
    const unsigned rest = of_p - (i == 31 ? foreign[i] - sign : foreign[i]) - borrow;
    borrow = rest >> 31;
    foreign[i] = static_cast<std::uint8_t>(i == 31 ? rest | (sign ^ 0x80U) : rest);
  }
  std::get<node::SignCall>(calls[2].call).commitments->front().binding = {1};  // in its own pair
  const auto answers = hand_over(calls);
  EXPECT_TRUE(is_signed(answers[0]));
  EXPECT_EQ(code_of(*answers[1]), Code::commitments_malformed);
  EXPECT_EQ(code_of(*answers[2]), Code::commitments_malformed);
  EXPECT_TRUE(is_signed(answers[3]));
  EXPECT_TRUE(is_signed(hand_over({unspoiled})[0])) << "its pair was not spent";
}

TEST_F(Batches, BriefAnswersShareOneSignatureAndNameR) {
  const statement::Statement first = world_.file_statement(*files_);
  std::vector<node::ClientCall> calls = {call(world_.request_for(first, world_.requester)),
                                         new_call(), new_call()};
  for (const std::size_t i : {0U, 2U}) std::get<node::SignCall>(calls[i].call).is_brief = true;
  std::vector<frost::Partial> partials;
  std::vector<ByteArray<32>> named;
  for (const std::size_t host : {0U, 1U}) {
    const ed25519::Point& identity = world_.hosts[host]->identity();
    const auto answers = world_.hosts[host]->core().handle(calls, world_.now());
    for (std::size_t i = 0; i < calls.size(); ++i) {
      ASSERT_TRUE(is_signed(answers[i]));
      const auto& answer = std::get<node::PartialAnswer>(*answers[i]);
      ASSERT_EQ(answer.brief.has_value(), i != 1);
      const auto slice = answer.brief ? std::optional(answer.brief->slice) : std::nullopt;
      EXPECT_TRUE(ceremony::is_signed_by(identity, answer.partial, slice));
      EXPECT_TRUE(!slice || slice->size == 2);
      const auto verdict = ledger::decode_signed_verdict(answer.verdict).value();
      EXPECT_FALSE(verdict.receipt.empty());
      EXPECT_EQ(verdict.signature == ed25519::Signature{}, answer.brief.has_value());
    }
    const auto& answer = std::get<node::PartialAnswer>(*answers[0]);
    partials.push_back(ceremony::decode_partial(answer.partial.body)->partial);
    named.push_back(answer.brief->named_r);
  }
  EXPECT_EQ(named[0], named[1]);
  const Bytes message = statement::to_be_signed(first, files_->public_key(), files_->terms).value();
  EXPECT_TRUE(frost::aggregate_with(named[0], partials, files_->group_key(), message));
  named[0][0] ^= 1;
  EXPECT_FALSE(frost::aggregate_with(named[0], partials, files_->group_key(), message));
}

TEST_F(Batches, ARefusalIsSignedAlsoWhereABriefAnswerWouldDo) {
  statement::Statement asked = world_.file_statement(*files_);
  asked.profile = "unheard-of";
  node::ClientCall brief = call(world_.request_for(asked, world_.requester));
  std::get<node::SignCall>(brief.call).is_brief = true;
  const auto refused = std::get<node::Refused>(*hand_over({brief})[0]);
  const auto verdict = ledger::decode_signed_verdict(refused.verdict).value();
  EXPECT_TRUE(encoding::verifies(world_.hosts[0]->identity(), ledger::verdict_label, verdict.record,
                                 verdict.signature));
}

TEST_F(Batches, TheSameRequestTwiceHasOneVerdict) {
  const Bytes request = world_.request_for(world_.file_statement(*files_), world_.requester);
  const std::uint64_t before = world_.hosts[0]->records();
  const auto answers = hand_over({call(request), call(request)});
  EXPECT_TRUE(is_signed(answers[0]));
  EXPECT_TRUE(is_signed(answers[1]));
  EXPECT_EQ(world_.hosts[0]->records(), before + 1);
}

TEST_F(Batches, ReloadedPolicyIsRecordedAndABrokenOneLeavesTheOldInForce) {
  Host& alpha = *world_.hosts[0];
  const std::uint64_t before = alpha.records();
  const std::string good = alpha.policy();
  EXPECT_FALSE(alpha.reload("version = 1\nprofil = 3\n", world_.now()).has_value());
  EXPECT_EQ(alpha.records(), before);
  const node::Answer described = world_.call(0, node::Describe{});
  EXPECT_NE(std::get<node::Description>(described).policy_error.find("profil"), std::string::npos);
  EXPECT_TRUE(is_signed(hand_over({new_call()})[0]));

  std::string other = good;
  const std::string both = "[\"file\", \"git\"]";
  other.replace(other.find(both), both.size(), "[\"git\"]");
  const std::uint64_t signed_one = alpha.records();
  ASSERT_TRUE(alpha.reload(other, world_.now()).has_value());
  EXPECT_EQ(alpha.records(), signed_one + 1);
  EXPECT_EQ(code_of(*hand_over({new_call()})[0]), Code::namespace_not_allowed);
  const node::Answer again = world_.call(0, node::Describe{});
  EXPECT_EQ(std::get<node::Description>(again).policy_error, "");
}

TEST_F(Batches, NodeWithoutAPolicySignsNothingAndSaysSo) {
  Host& alpha = *world_.hosts[0];
  ASSERT_TRUE(alpha.reload("version = 1\n", world_.now()).has_value());
  EXPECT_EQ(code_of(*hand_over({new_call()})[0]), Code::key_unknown);
}

}  // namespace
}  // namespace quorate::testing
