// New shares of one key, and who can stop that.

#include "tests/cores/epochs_fixture.h"

namespace quorate::testing {

namespace {

namespace calls = ceremony::call;
using ceremony::Begin;
using ceremony::Failed;
using Resharing = EpochsFixture;

TEST_F(Resharing, ARefreshEndsTheOldEpochItsNoncesAndItsKeys) {
  const auto pairs = commitments(root, {0, 1});
  const Record next = finish(refresh(root)).record;
  EXPECT_NE(next.commitments()[1], root.commitments()[1]);
  EXPECT_EQ(signing(next, {0, 2}), "signed");
  EXPECT_EQ(signing(root, {0, 2}), "epoch_ahead");
  EXPECT_EQ(code_of(sign(0, next, request_for(file_statement(next), requester), pairs)),
            Code::nonce_unknown);
  EXPECT_EQ(hosts[0]->token.keys(), 2U);  // the node's own, and one share's
}

TEST_F(Resharing, AnyQuorumBecomesAnyOtherAndWhoLeavesKeepsNothing) {
  Record record = root;
  for (int round = 0; round < 8; ++round) {
    Hosts order = {0, 1, 2, 3, 4, 5, 6};
    for (std::size_t i = 1; i < order.size(); ++i)
      std::swap(order[i], order[entropy.number() % (i + 1)]);
    const auto count = static_cast<std::uint16_t>(2 + entropy.number() % 6);
    const auto threshold = static_cast<std::uint16_t>(2 + entropy.number() % (count - 1U));
    record = finish(reshare(record, threshold, {order.begin(), order.begin() + count})).record;
    EXPECT_EQ(signing(record, {order.begin(), order.begin() + threshold}), "signed");
    EXPECT_EQ(signing(record, {order.begin() + count - threshold, order.begin() + count}),
              "signed");
    for (std::size_t i = 0; i < order.size(); ++i)
      EXPECT_EQ(hosts[order[i]]->token.keys(), i < count ? 2U : 1U);
    restart(order.back());
  }
}

TEST_F(Resharing, TheCertificateGoesToNewcomersThenToWhoStaysThenToWhoLeaves) {
  Hosts order;
  finish(reshare(root, 2, {1, 2, 3}), [&](std::size_t host, const ceremony::Call& what) {
    if (std::holds_alternative<calls::Activate>(what)) order.push_back(host);
    return call(host, what);
  });
  EXPECT_EQ(order, (Hosts{3, 1, 2, 0}));
}

TEST_F(Resharing, WhoIsToBeEvictedCannotStopItByCheatingOneReceiver) {
  const Proposal proposal = reshare(root, 2, {1, 2, 3});
  const auto done = finish(proposal, cheating(proposal, 0, 2));
  ASSERT_EQ(done.remarks.size(), 1U);
  EXPECT_EQ(ceremony::text(done.remarks[0]), "alpha guilty: gave delta a wrong share");
  EXPECT_EQ(signing(done.record, {2, 3}), "signed");
  EXPECT_EQ(line_at(0).state.text(), "removed");
}

TEST_F(Resharing, NorByAnyOtherAnswerToAnyStep) {
  Record record = root;
  const std::vector<std::optional<node::Answer>> answers = {
      std::nullopt,
      node::Published{1},
      node::CeremonyAnswer(encoding::Signed{}),
      node::CeremonyAnswer("dealt"),
      node::Refused{{{Code::busy, ""}}},
      node::Refused{{{Code::operator_missing, ""}}},
      node::Refused{{{Code::ceremony_ended, ""}}}};
  for (const auto& answer : answers) {
    record = finish(
                 reshare(record, 2, {1, 2}),
                 [&](std::size_t host, const ceremony::Call& what) {
                   return host == 0 ? answer : call(host, what);
                 },
                 Begin::resume)
                 .record;
    record = finish(reshare(record, 2, {0, 1, 2})).record;
  }
  EXPECT_EQ(signing(record, {0, 1}), "signed");
}

TEST_F(Resharing, WhoTakesItOverGoesOnWithTheDealsThatSomebodyConfirmed) {
  const Proposal proposal = reshare(root, 2, {1, 2, 3});
  lead(proposal, [&](std::size_t host, const ceremony::Call& what) {
    const bool is_lost = host == 0 || (host != 3 && std::holds_alternative<calls::Deals>(what));
    return is_lost ? std::nullopt : std::optional(call(host, what));
  });
  const auto done = finish(proposal, {}, Begin::resume);
  EXPECT_EQ(done.certificate.deals.size(), 2U);
  EXPECT_EQ(signing(done.record, {1, 3}), "signed");
}

TEST_F(Resharing, AWrongShareEndsARefreshAndTheOldEpochSignsOn) {
  const Proposal proposal = refresh(root);
  const auto report = std::get<Failed>(lead(proposal, cheating(proposal, 0, 1))).report;
  EXPECT_EQ(report.error.message, "alpha guilty: gave bravo a wrong share");
  EXPECT_TRUE(report.is_spoiled);
  EXPECT_EQ(signing(root, {1, 2}), "signed");
  finish(refresh(root));
  EXPECT_EQ(hosts[2]->token.keys(), 2U);  // it had confirmed the first
}

TEST_F(Resharing, ACreationThatACheatEndedDoesNotBarItsName) {
  const Proposal first = creation("other");
  lead(first, cheating(first, 0, 1));
  EXPECT_EQ(describe(2).ceremonies.front().state, "spoiled");
  finish(creation("other"));
  EXPECT_EQ(hosts[2]->token.keys(), 3U);
}

TEST_F(Resharing, NorDoesOneThatExpiredAtOneMemberAfterAnotherHadConfirmed) {
  const Proposal first = creation("other");
  lead(first, [&](std::size_t host, const ceremony::Call& what) {
    return host == 1 && std::holds_alternative<calls::Deals>(what)
               ? std::nullopt
               : std::optional(call(host, what));
  });
  clock_ms += day_ms;
  EXPECT_EQ(step(0, opening(creation("other"))), "root_exists");
  EXPECT_TRUE(std::get<Failed>(lead(first, {}, Begin::resume)).report.is_spoiled);
  EXPECT_EQ(finish(creation("other")).record.root, "other");
}

TEST_F(Resharing, TwoHellosOfOneMemberEndItAtAllAtOnce) {
  const Proposal proposal = creation("other");
  back_up(2);
  lead(proposal, [&](std::size_t host, const ceremony::Call& what) {
    return std::holds_alternative<calls::Deals>(what) ? std::nullopt
                                                      : std::optional(call(host, what));
  });
  restore(2);
  ASSERT_EQ(step(2, opening(proposal)), "message");
  EXPECT_EQ(std::get<Failed>(lead(proposal, {}, Begin::resume)).report.error.code, Code::guilty);
  for (const std::size_t host : Hosts{0, 1})
    EXPECT_EQ(describe(host).ceremonies.front().state, "aborted");
}

TEST_F(Resharing, AnImportedKeySignsAsBeforeAndKeepsItsMark) {
  root = finish(import_of("files", {3, 4, 5})).record;
  ASSERT_EQ(root.group_key(), key_in_use.public_key());
  const Record next = finish(timed_refresh(root)).record;
  EXPECT_EQ(signing(next, {3, 5}), "signed");
  EXPECT_EQ(line_at(3).lifecycle.kind, 0x82);
  EXPECT_EQ(step(3, opening(reshare(next, 2, {3, 4}))), "base_differs");  // without the mark
  EXPECT_EQ(step(3, opening(import_of("again", {3, 4}))), "root_exists");
  EXPECT_EQ(step(0, opening(import_of("files", {0, 1}))), "root_exists");
}

TEST_F(Resharing, AWithheldCertificateBarsAnImportUntilAGreaterEpochOnly) {
  Proposal first = import_of("old", {0, 1, 2});
  certify(first);
  const Proposal second = import_of("old", {0, 1, 3});
  EXPECT_TRUE(ceremony::may_import_again(first, {}, second));
  EXPECT_FALSE(ceremony::may_import_again(first, {}, import_of("old", {0, 3, 4})));
  first.nonce[0] ^= 1;
  EXPECT_EQ(step(0, opening(first)), "epoch_used");
  finish(second);
  EXPECT_EQ(hosts[0]->token.keys(), 3U);
}

TEST_F(Resharing, AKeyThatAnAbsentTokenKeptIsToldOfAndDestroyedLater) {
  const auto certificate = certify(refresh(root));
  hosts[0]->token.set_state(custody::State::absent);
  EXPECT_EQ(step(0, calls::Activate{certificate}), "active");
  EXPECT_NE(describe(0).custody.find("not destroyed"), std::string::npos);
  hosts[0]->token.set_state(custody::State::ready);
  restart(0);
  EXPECT_EQ(hosts[0]->token.keys(), 2U);
}

}  // namespace

}  // namespace quorate::testing
