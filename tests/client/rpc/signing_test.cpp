#include "client/rpc/signing.h"

#include <gtest/gtest.h>

#include "client/ceremony/proposal.h"
#include "client/rpc/description.h"
#include "client/rpc/leading.h"
#include "client/rpc/show_request.h"
#include "client/rpc/single_calls.h"
#include "proto/statement/access_payload.h"
#include "proto/statement/request.h"
#include "proto/statement/statement.h"
#include "tests/client/rpc/fake_node.h"

namespace quorate::rpc {
namespace {

using testing::FakeQuorum;
using testing::StatementSettings;

constexpr Milliseconds patience(30'000);
constexpr Milliseconds impatience(300);
// Tests wait for what must happen, never for time to pass: connecting again is quick.
constexpr Backoff quick{Milliseconds(30'000), Milliseconds(1), Milliseconds(10)};

struct Wanted {
  statement::Statement statement;
  statement::Request request;
  Bytes to_be_signed;
};

Wanted wanted(const ceremony::EpochRecord& record) {
  statement::Statement statement{statement::Kind::file,
                                 record.root_id(),
                                 "files",
                                 "",
                                 {},
                                 1000,
                                 2000,
                                 statement::File{"file", {}, 5, "note.txt"}};
  const Bytes bytes =
      statement::to_be_signed(statement, ssh::PublicKey::of(record.group_key())).value();
  return {statement, {statement::compose(statement).value(), {}}, bytes};
}

class DriverSigning : public ::testing::Test {
 protected:
  DriverSigning() { reconnect(); }

  void reconnect() {
    quorum_ = NodeConnections::make(nodes_.client(), nodes_.roster().nodes, quick).value();
  }

  SigningEnd sign(Signing& signing, Milliseconds timeout = patience) {
    signing::Task task{nodes_.record(), "test", signing.names(),
                       statement::request_id(wanted_.request.statement), wanted_.to_be_signed};
    return signing.finish(std::move(task), statement::encode(wanted_.request), timeout, {}).value();
  }
  SigningEnd sign(Milliseconds timeout = patience) {
    Signing signing(*quorum_, nodes_.record());
    return sign(signing, timeout);
  }
  void sign_together(int count, ledger::Use verdicts) {
    std::deque<Signing> all;
    std::size_t ended = 0;
    for (int i = 0; i < count; ++i) {
      Signing& one = all.emplace_back(*quorum_, nodes_.record());
      signing::Task task{nodes_.record(), "test", one.names(),
                         statement::request_id(wanted_.request.statement), wanted_.to_be_signed};
      task.verdicts = verdicts;
      ASSERT_TRUE(one.begin(std::move(task), statement::encode(wanted_.request), patience,
                            [&](const SigningEnd& end) {
                              expect_signature(end);
                              ++ended;
                            }));
    }
    quorum_->run_until([&] { return ended == all.size(); });
  }
  void expect_signature(const SigningEnd& end) {
    const auto* finished = std::get_if<signing::Finished>(&end);
    ASSERT_NE(finished, nullptr) << std::get<signing::Failed>(end).report.summary();
    EXPECT_TRUE(
        ed25519::verifies(nodes_.record().group_key(), wanted_.to_be_signed, finished->signature));
  }
  static const signing::NodeReport& of(const std::vector<signing::NodeReport>& nodes,
                                       std::string_view name) {
    for (const signing::NodeReport& node : nodes) {
      if (node.name == name) return node;
    }
    throw std::out_of_range("no report");
  }

  FakeQuorum nodes_;
  Wanted wanted_ = wanted(nodes_.record());
  std::unique_ptr<NodeConnections> quorum_;
};

TEST_F(DriverSigning, ANodeThatHasUsedUpItsTimeIsAskedForNoMoreDocuments) {
  const auto call = [&](std::size_t node, Milliseconds timeout) {
    ConnectedNodes connected(*quorum_, timeout);
    const TrustDocumentQuery wanted{std::string(statement::bundle_type), {}, 0, 0};
    return connected.fetch_document(std::array{connected.all()[node]}, wanted).front().error().code;
  };
  constexpr Code answered = Code::ceremony_unknown;  // a fake node holds nothing
  ASSERT_EQ(call(0, patience), answered);
  nodes_.node(0).manner = testing::StatementSettings::silent;
  for (int i = 0; i < 10; ++i) ASSERT_EQ(call(0, Milliseconds(20)), Code::timed_out);
  nodes_.node(0).manner = testing::StatementSettings::honest;
  EXPECT_EQ(call(0, patience), Code::timed_out);
  for (int i = 0; i < 20; ++i) EXPECT_EQ(call(1, patience), answered);
  nodes_.stop(2);
  expect_signature(sign());
}

TEST_F(DriverSigning, GathersASignatureThatTheOrdinaryAlgorithmAccepts) {
  expect_signature(sign());
}

TEST_F(DriverSigning, ManyShareTheConnectionsAndOneThatGoesLeavesTheOthers) {
  std::deque<Signing> all;
  std::vector<SigningEnd> ends;
  for (int i = 0; i < 9; ++i) {
    Signing& one = all.emplace_back(*quorum_, nodes_.record());
    ASSERT_TRUE(one.begin({nodes_.record(), "test", one.names(),
                           statement::request_id(wanted_.request.statement), wanted_.to_be_signed},
                          statement::encode(wanted_.request), patience,
                          [&](SigningEnd end) { ends.push_back(std::move(end)); }));
  }
  all.pop_front();
  quorum_->run_until([&] { return ends.size() == all.size(); });
  for (const SigningEnd& end : ends) expect_signature(end);
}

TEST_F(DriverSigning, AsksBrieflyOnlyBesideOthersAndOnlyWhoNamedTheFeatureOnThisConnection) {
  nodes_.stop(2);
  nodes_.node(0).offers_brief = true;
  sign_together(1, ledger::Use::kept);  // both are connected now
  sign_together(2, ledger::Use::kept);
  EXPECT_EQ(nodes_.node(0).asked_briefly, 0);  // these had not heard the feature yet
  const Link& alpha = *quorum_->links()[0];
  quorum_->run_until([&] { return alpha.offers(encoding::brief_feature); });

  sign_together(1, ledger::Use::kept);
  sign_together(3, ledger::Use::handed_on);
  EXPECT_EQ(nodes_.node(0).asked_briefly, 0);
  sign_together(3, ledger::Use::kept);
  EXPECT_EQ(nodes_.node(0).asked_briefly, 2);
  EXPECT_EQ(nodes_.node(1).asked_briefly, 0);

  nodes_.stop(0);
  ASSERT_EQ(heard(describe(*quorum_, patience, WaitPolicy::first_failure)).size(), 1u);
  EXPECT_FALSE(alpha.offers(encoding::brief_feature));
}

// What JSON lists as signers, and what an attestation takes from one node.
TEST_F(DriverSigning, HandsOnNoApprovalWithABadSignatureBesideAGoodReceipt) {
  nodes_.node(0).manner = StatementSettings::spoils_verdict;
  const SigningEnd end = sign();
  expect_signature(end);
  const frost::Identifier alpha = testing::identifier(1);
  EXPECT_FALSE(std::get<signing::Finished>(end).verdicts.contains(alpha));
  EXPECT_FALSE(of(std::get<signing::Finished>(end).nodes, "alpha").verdict.has_value());

  signing::Task task{nodes_.record(),
                     "test",
                     {{alpha, "alpha"}},
                     statement::request_id(wanted_.request.statement),
                     wanted_.to_be_signed};
  task.verdicts = ledger::Use::kept;  // which counts for nothing here
  const auto shown = show(*quorum_, task, statement::encode(wanted_.request), {alpha}, patience);
  ASSERT_EQ(shown.size(), 1u);
  ASSERT_TRUE(shown[0].verdict.has_value());
  EXPECT_EQ(shown[0].verdict->problem, "the verdict is not signed by the node's key");
}

TEST_F(DriverSigning, AsksNobodyTwiceForCommitmentsThatWereFetchedAhead) {
  Signing signing(*quorum_, nodes_.record());
  signing.fetch_commitments();
  quorum_->run_until([&] {
    return nodes_.node(0).commits == 1 && nodes_.node(1).commits == 1 &&
           nodes_.node(2).commits == 1;
  });
  expect_signature(sign(signing));
  for (std::size_t i = 0; i < 3; ++i) EXPECT_EQ(nodes_.node(i).commits, 1) << i;
}

TEST_F(DriverSigning, GoesOnWithOthersWhenANodeRefuses) {
  nodes_.node(0).manner = StatementSettings::refuses;
  expect_signature(sign());
}

TEST_F(DriverSigning, NamesTheNodeThatLies) {
  nodes_.node(1).manner = StatementSettings::lies;
  nodes_.node(2).manner = StatementSettings::refuses;
  const SigningEnd end = sign();
  const auto* failed = std::get_if<signing::Failed>(&end);
  ASSERT_NE(failed, nullptr);
  EXPECT_EQ(of(failed->report.nodes, "bravo").status, signing::SignerStatus::lied);
  EXPECT_TRUE(of(failed->report.nodes, "bravo").evidence.has_value());
}

TEST_F(DriverSigning, SignsWithTheOthersWhenANodeLies) {
  nodes_.node(1).manner = StatementSettings::lies;
  expect_signature(sign());
}

TEST_F(DriverSigning, AsksAgainWhenTheConnectionBreaksInTheMiddle) {
  nodes_.stop(2);
  nodes_.node(0).drops = 1;
  nodes_.node(1).drops = 1;
  reconnect();
  expect_signature(sign());
  EXPECT_EQ(nodes_.node(0).drops, 0);
  EXPECT_EQ(nodes_.node(1).drops, 0);
}

TEST_F(DriverSigning, WaitsForANodeThatComesBack) {
  nodes_.stop(1);
  nodes_.stop(2);
  reconnect();
  Signing signing(*quorum_, nodes_.record());
  signing.fetch_commitments();
  Link* const bravo = quorum_->find(nodes_.node(1).identity().public_key());
  quorum_->run_until([&] { return bravo->problem().has_value(); });
  nodes_.start(1);
  expect_signature(sign(signing));
}

TEST_F(DriverSigning, EndsAtTheDeadlineAndSaysWhoWasOutOfReachAndWhoWasSilent) {
  nodes_.stop(1);
  reconnect();
  // Who is there is connected by then, however long that takes.
  ASSERT_EQ(heard(describe(*quorum_, patience, WaitPolicy::first_failure)).size(), 2u);
  nodes_.node(2).manner = StatementSettings::silent;
  const SigningEnd end = sign(impatience);
  const auto* failed = std::get_if<signing::Failed>(&end);
  ASSERT_NE(failed, nullptr);
  EXPECT_EQ(failed->report.outcome, signing::Outcome::too_few_nodes);
  EXPECT_EQ(of(failed->report.nodes, "bravo").status, signing::SignerStatus::unreachable);
  EXPECT_EQ(of(failed->report.nodes, "charlie").status, signing::SignerStatus::silent);
}

TEST_F(DriverSigning, SaysWhyTheNodesRefused) {
  for (std::size_t i = 0; i < 3; ++i) nodes_.node(i).manner = StatementSettings::refuses;
  const SigningEnd end = sign();
  const auto* failed = std::get_if<signing::Failed>(&end);
  ASSERT_NE(failed, nullptr);
  EXPECT_EQ(failed->report.outcome, signing::Outcome::refused);
  // Two refusals settle it, whosever come first; the third node may not have spoken yet.
  std::size_t refusals = 0;
  for (const signing::NodeReport& node : failed->report.nodes) {
    if (node.status != signing::SignerStatus::refused) continue;
    ++refusals;
    EXPECT_EQ(node.code, number(Code::requester_not_allowed));
    EXPECT_EQ(node.reason, "nobody asks \\x07 this node");  // no bell for the terminal
  }
  EXPECT_GE(refusals, 2u);
}

TEST_F(DriverSigning, DescribesNodesAndSaysWhyOthersDoNotAnswer) {
  nodes_.stop(1);
  reconnect();
  const auto answers = describe(*quorum_, patience, WaitPolicy::first_failure);
  ASSERT_EQ(answers.size(), 3u);
  ASSERT_TRUE(answers[0].description.has_value()) << answers[0].description.error().message;
  EXPECT_EQ(answers[0].description->roots.at(0).record, nodes_.record());
  EXPECT_EQ(answers[0].description->name, "fake\\x1b[31m");
  ASSERT_FALSE(answers[1].description.has_value());
  EXPECT_EQ(answers[1].description.error().code, Code::unreachable);
  EXPECT_EQ(heard(answers).size(), 2u);
}

TEST_F(DriverSigning, WaitsForADescriptionFromANodeThatIsStillStarting) {
  nodes_.stop(1);
  reconnect();
  Link* const bravo = quorum_->links()[1].get();
  quorum_->run_until([&] { return bravo->problem().has_value(); });
  nodes_.start(1);
  const auto answers = describe(*quorum_, patience, WaitPolicy::until_timeout);
  EXPECT_TRUE(answers[1].description.has_value());
}

TEST_F(DriverSigning, ReportsEveryMemberOfACeremonyThatRefuses) {
  testing::SeededEntropy entropy(5);
  std::vector<ed25519::Point> members;
  ceremony::Plan plan;
  for (std::uint16_t i = 0; i < 3; ++i) {
    members.push_back(nodes_.node(i).identity().public_key());
    plan.names.emplace(testing::identifier(i + 1u), nodes_.roster().nodes[i].name);
  }
  plan.proposal =
      ceremony::encode(ceremony::propose({"other", "file", 2, members}, 1000, entropy).value());
  const CeremonyEnd end = lead(*quorum_, ceremony::Leader::make(std::move(plan)).value(),
                               ceremony::Begin::from_scratch, patience, {});
  const auto* failed = std::get_if<ceremony::Failed>(&end);
  ASSERT_NE(failed, nullptr);
  ASSERT_EQ(failed->report.members.size(), 3u);
  EXPECT_EQ(failed->report.members[0].code, number(Code::ceremony_unknown));
}

// A token counts from when a node first saw it, so a request that waits comes to every node at
// once.
TEST_F(DriverSigning, ShowsARequestThatWaitsToTheNodesThatDidNotSeeItYet) {
  for (std::size_t i = 0; i < 3; ++i) nodes_.node(i).manner = StatementSettings::waits;
  signing::Report report;
  {
    Signing signing(*quorum_, nodes_.record());
    const SigningEnd end = sign(signing);
    ASSERT_TRUE(std::holds_alternative<signing::Failed>(end));
    report = std::get<signing::Failed>(end).report;
  }
  std::set<frost::Identifier> rest;
  for (const signing::NodeReport& node : report.nodes) {
    if (node.status == signing::SignerStatus::answered) {
      rest.insert(node.node);
      continue;
    }
    EXPECT_EQ(node.code, number(Code::approval_missing));
    ASSERT_TRUE(node.verdict.has_value());
    EXPECT_EQ(node.verdict->problem, "");
    EXPECT_EQ(node.verdict->decided()->decision, ledger::Decision::pending);
  }
  ASSERT_EQ(rest.size(), 1u);

  const signing::Task task{nodes_.record(),
                           "test",
                           {{testing::identifier(1), "alpha"},
                            {testing::identifier(2), "bravo"},
                            {testing::identifier(3), "charlie"}},
                           statement::request_id(wanted_.request.statement),
                           wanted_.to_be_signed};
  const auto shown = show(*quorum_, task, statement::encode(wanted_.request), rest, patience);
  ASSERT_EQ(shown.size(), 1u);
  EXPECT_EQ(shown[0].node, *rest.begin());
  EXPECT_EQ(shown[0].status, signing::SignerStatus::refused);
  EXPECT_EQ(shown[0].code, number(Code::approval_missing));
  EXPECT_EQ(shown[0].reason, "1 more of release-managers");
  ASSERT_TRUE(shown[0].verdict.has_value());
  EXPECT_EQ(shown[0].verdict->problem, "");
  EXPECT_TRUE(shown[0].verdict->in_ledger.has_value());
  for (std::size_t i = 0; i < 3; ++i) EXPECT_EQ(nodes_.node(i).signs, 1) << i;
}

}  // namespace
}  // namespace quorate::rpc
