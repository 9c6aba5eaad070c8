// The checks that a coordinator puts off or leaves out, against signers that make use of that.

#include <gtest/gtest.h>

#include "tests/client/signing/simulated_quorum.h"

namespace quorate::testing {
namespace {

// One request, whose first session is of the first t nodes.
struct Trial {
  Trial(std::uint16_t threshold, const std::vector<Conduct>& conduct)
      : world(threshold, conduct, 1), task(world.task()) {
    for (const ceremony::Member& member : world.record().members.members)
      latencies.record(member.identity, 800U + member.index.number());
    task.verdicts = ledger::Use::kept;
    task.wants_brief = true;
  }

  bool signs() {
    auto core = signing::Coordinator::make(task, latencies).value();
    outcome = world.run(core, {world.cached()}, 10'000);
    sessions = core.sessions();
    return outcome.finished.has_value();
  }
  const signing::NodeReport& report(std::size_t place) const {
    return (outcome.finished ? outcome.finished->nodes : outcome.failed->report.nodes).at(place);
  }
  const ed25519::Point& identity(std::size_t place) const {
    return world.record().members.members.at(place).identity;
  }

  SimulatedQuorum world;
  signing::Task task;
  signing::Latencies latencies;
  Outcome outcome;
  std::size_t sessions = 0;
};

Trial two_of_three_with(Conduct first) { return {2, {first, Conduct::honest, Conduct::honest}}; }

TEST(BriefAnswers, GiveASignatureAndNoVerdictToHandOn) {
  Trial trial = two_of_three_with(Conduct::honest);
  ASSERT_TRUE(trial.signs());
  EXPECT_TRUE(trial.outcome.finished->is_brief);
  ASSERT_TRUE(trial.report(0).verdict.has_value());
  EXPECT_TRUE(trial.report(0).verdict->in_ledger.has_value());
  EXPECT_TRUE(trial.report(0).verdict->signed_verdict.empty());
}

TEST(BriefAnswers, AreNeitherAskedForNorTakenWhereVerdictsAreHandedOn) {
  Trial trial = two_of_three_with(Conduct::is_always_brief);
  trial.task.verdicts = ledger::Use::handed_on;
  ASSERT_TRUE(trial.signs());
  EXPECT_EQ(trial.outcome.asked_briefly, 0U);
  EXPECT_FALSE(trial.outcome.finished->is_brief);
  EXPECT_EQ(trial.report(0).reason, "sent a brief answer, and was asked for a full one");
}

TEST(BriefAnswers, ConvictALiarWithItsSlice) {
  Trial trial = two_of_three_with(Conduct::lies);
  ASSERT_TRUE(trial.signs());
  ASSERT_TRUE(trial.report(0).evidence.has_value());
  EXPECT_TRUE(trial.report(0).evidence->slice.has_value());
  EXPECT_EQ(signing::verify_blame(*trial.report(0).evidence).value(), identifier(1));
}

TEST(BriefAnswers, AccuseNobodyOfAPartialThatItDidNotSign) {
  for (const Conduct status : {Conduct::lies_unsigned, Conduct::lies_beside_its_slice}) {
    for (const bool is_brief : {true, false}) {
      Trial trial = two_of_three_with(status);
      trial.task.wants_brief = is_brief;
      ASSERT_TRUE(trial.signs());
      EXPECT_EQ(trial.report(0).status, signing::SignerStatus::malformed) << status << is_brief;
      EXPECT_FALSE(trial.report(0).evidence.has_value());
    }
  }
}

TEST(BriefAnswers, WithAWrongRCostNoSessionAndEndBriefAnswersOfThatNode) {
  Trial trial = two_of_three_with(Conduct::names_another_r);
  ASSERT_TRUE(trial.signs());
  EXPECT_EQ(trial.sessions, 1U);
  EXPECT_EQ(trial.report(0).status, signing::SignerStatus::answered);
  EXPECT_TRUE(trial.latencies.is_doubted(trial.identity(0)));
  EXPECT_FALSE(trial.latencies.is_doubted(trial.identity(1)));

  Trial next(2, {Conduct::names_another_r, Conduct::honest});
  next.latencies.doubt(next.identity(0));
  ASSERT_TRUE(next.signs());
  EXPECT_EQ(next.outcome.asked_briefly, 1U);
}

// Every honest node is needed, and two of them refuse the first session, one after the other.
TEST(BadCommitments, CostTheirOwnerAndNoneWhoRefusedThem) {
  Trial trial(3, {Conduct::gives_no_point, Conduct::honest, Conduct::honest, Conduct::honest});
  ASSERT_TRUE(trial.signs());
  EXPECT_EQ(trial.sessions, 2U);
  EXPECT_EQ(trial.report(0).status, signing::SignerStatus::malformed);
  EXPECT_TRUE(trial.latencies.is_doubted(trial.identity(0)));
}

TEST(BadCommitments, OfADoubtedNodeReachNoOtherNode) {
  Trial trial = two_of_three_with(Conduct::gives_no_point);
  trial.latencies.doubt(trial.identity(0));
  ASSERT_TRUE(trial.signs());
  EXPECT_EQ(trial.outcome.asked_to_sign, 2U);
  EXPECT_EQ(trial.report(0).status, signing::SignerStatus::malformed);
}

TEST(BadCommitments, AreNoExcuseWhereAllAreGood) {
  Trial trial(2, {Conduct::honest, Conduct::honest});
  auto core = signing::Coordinator::make(trial.task, trial.latencies).value();
  static_cast<void>(core.handle(0, signing::Start{trial.world.cached()}));
  const auto last = core.handle(
      1, signing::Refused{identifier(1), number(Code::commitments_malformed), "no point"});
  ASSERT_EQ(last.size(), 1U);
  EXPECT_EQ(std::get<signing::Failed>(last[0]).report.nodes[0].status,
            signing::SignerStatus::refused);
}

TEST(Approvals, WithABadSignatureBesideAGoodReceiptAreNeverHandedOn) {
  Trial handed_on = two_of_three_with(Conduct::spoils_its_verdict);
  handed_on.task = handed_on.world.task();
  ASSERT_TRUE(handed_on.signs());
  EXPECT_FALSE(handed_on.outcome.finished->verdicts.contains(identifier(1)));
  EXPECT_FALSE(handed_on.report(0).verdict.has_value());

  Trial kept = two_of_three_with(Conduct::spoils_its_verdict);
  kept.task.wants_brief = false;
  ASSERT_TRUE(kept.signs());
  EXPECT_EQ(kept.outcome.finished->verdicts.at(identifier(1)).signature, ed25519::Signature{});
  EXPECT_TRUE(kept.report(0).verdict.value().signed_verdict.empty());
}

TEST(KnownEpochs, AreSharedByEqualRecordsAndByNoOthers) {
  const SimulatedQuorum one(2, {Conduct::honest, Conduct::honest}, 1);
  const SimulatedQuorum other(2, {Conduct::honest, Conduct::honest}, 2);
  ASSERT_EQ(one.record().transcript, other.record().transcript);
  const auto first = signing::known_epoch(one.record()).value();
  EXPECT_EQ(signing::known_epoch(one.record()).value(), first);
  EXPECT_EQ(signing::known_epoch(other.record()).value()->shares,
            other.record().verification_shares().value());
}

}  // namespace
}  // namespace quorate::testing
