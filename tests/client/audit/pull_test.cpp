#include "client/audit/pull.h"

#include <gtest/gtest.h>

#include "crypto/base/plant.h"
#include "tests/client/audit/ledger.h"

namespace quorate::audit {
namespace {

using testing::hash_of;
using testing::Ledger;
using testing::noon_ms;
using testing::pull_all;

Ledger ledger_of(std::size_t records) {
  Ledger ledger("alpha", 1);
  while (ledger.leaves.size() < records) {
    ledger.approve(hash_of(static_cast<std::uint8_t>(ledger.leaves.size())), hash_of(3), noon_ms);
  }
  return ledger;
}

Result<NewLeaves> answer_next(Pull& pull, const Ledger& ledger) {
  const HistoryCall call = pull.next().value();
  return pull.take(call, ledger.page(call));
}

Frontier frontier_of(const Ledger& ledger) {
  Frontier frontier;
  for (const Hash& hash : ledger.hashes()) frontier.add(hash);
  return frontier;
}

TEST(Pull, HasSeveralAsksInFlightAndTakesShortAnswersInAnyOrder) {
  const Ledger ledger = ledger_of(3 * leaves_per_call);
  const std::string note = ledger.note();
  Pull pull(ledger.node(), {});
  std::vector<HistoryCall> flying;
  ledger::PackedLeaves leaves;
  std::size_t most = 0;
  for (std::uint64_t turn = 0; !pull.has_ended(); ++turn) {
    while (const auto call = pull.next()) flying.push_back(*call);
    ASSERT_FALSE(flying.empty());
    most = std::max(most, flying.size());
    const HistoryCall call = flying.back();
    flying.pop_back();
    Page page{{}, note, {}, {}};
    for (std::uint64_t i = 0; i < std::min(call.count, 60 - turn * 13 % 60); ++i)
      page.leaves.add(ledger.leaves.at(call.from + i));
    const NewLeaves grown = pull.take(call, page).value();
    leaves.add_all(grown.leaves);
  }
  EXPECT_EQ(ledger::unpacked(leaves), ledger.leaves);
  EXPECT_EQ(pull.position().note, note);
  EXPECT_GT(most, 1u);
  EXPECT_LE(most, max_concurrent_calls);
}

TEST(Pull, ThatGoesOnBehindOtherLeavesBeginsAgainAndAccusesNobody) {
  const Ledger ledger = ledger_of(9);
  const PullPosition held = pull_all(ledger_of(3), {}).pull.position();
  for (const std::size_t unproven : {6U, 9U, 12U}) {
    Ledger other = ledger_of(unproven);
    other.leaves[4][20] ^= 1;
    Pull pull(ledger.node(), held, frontier_of(other));
    EXPECT_TRUE(answer_next(pull, ledger)->begins_again) << unproven;
    EXPECT_EQ(answer_next(pull, ledger)->leaves.size(), 6u);
    EXPECT_FALSE(pull.finding());
    EXPECT_EQ(pull.position().note, ledger.note());
  }
}

TEST(Pull, ThatHasBegunAgainAccusesANodeWhoseLeavesStillMissTheRoot) {
  Ledger ledger = ledger_of(9);
  const std::string note = ledger.note();
  ledger.leaves[7][20] ^= 1;
  Pull pull(ledger.node(), {}, frontier_of(ledger_of(5)));
  std::vector<std::uint64_t> asked_from;
  while (const auto call = pull.next()) {
    asked_from.push_back(call->from);
    Page page = ledger.page(*call);
    page.checkpoint = note;
    ASSERT_TRUE(pull.take(*call, page).has_value());
  }
  EXPECT_EQ(asked_from, (std::vector<std::uint64_t>{5, 0}));
  EXPECT_EQ(pull.finding().value().kind, Kind::tree_differs);
}

TEST(Pull, FetchesAllOfALedgerPageByPage) {
  Ledger ledger = ledger_of(2 * leaves_per_call + 1);
  ledger.texts = {{{1, 2}, {'a'}}};
  const auto pulled = pull_all(ledger, {});
  EXPECT_FALSE(pulled.pull.finding());
  EXPECT_EQ(pulled.leaves, ledger.leaves);
  EXPECT_EQ(pulled.texts.size(), 3u);
  EXPECT_EQ(pulled.pull.position().note, ledger.note());
  EXPECT_EQ(pulled.pull.position().frontier.root(), ledger::tree_root(ledger.hashes()));
}

TEST(Pull, FetchesOnlyWhatGrew) {
  Ledger ledger = ledger_of(7);
  const PullPosition held = pull_all(ledger, {}).pull.position();
  EXPECT_TRUE(pull_all(ledger, held).leaves.empty());
  ledger.approve(hash_of(200), hash_of(3), noon_ms);
  const auto pulled = pull_all(ledger, held);
  ASSERT_EQ(pulled.leaves.size(), 1u);
  EXPECT_EQ(pulled.leaves.front(), ledger.leaves.back());
  EXPECT_EQ(pulled.pull.position().note, ledger.note());
}

TEST(Pull, LeavesWhatTheLedgerGrewByMeanwhileForTheNextTime) {
  Ledger ledger = ledger_of(750);
  Pull pull(ledger.node(), {});
  EXPECT_EQ(answer_next(pull, ledger)->leaves.size(), 500u);
  ledger.approve(hash_of(200), hash_of(3), noon_ms);
  EXPECT_EQ(pull.take(*pull.next(), ledger.page({500, 1000, 0}))->leaves.size(), 250u);
  EXPECT_FALSE(pull.next());
  EXPECT_EQ(pull.position().frontier.size(), 750u);
}

TEST(Pull, FindsALedgerThatShrank) {
  Ledger ledger = ledger_of(7);
  const PullPosition held = pull_all(ledger, {}).pull.position();
  ledger.leaves.resize(5);
  const auto pulled = pull_all(ledger, held);
  ASSERT_TRUE(pulled.pull.finding());
  EXPECT_EQ(pulled.pull.finding()->kind, Kind::shrunk);
  EXPECT_EQ(pulled.pull.finding()->proofs[0].text, held.note);
  EXPECT_EQ(pulled.pull.finding()->proofs[1].text, ledger.note());
  EXPECT_TRUE(pulled.leaves.empty());
}

// Whatever is changed of what was pulled before: a node can't prove that the rest follows it.
TEST(Pull, FindsEveryRewrittenRecord) {
  const PullPosition held = pull_all(ledger_of(7), {}).pull.position();
  for (std::size_t i = 0; i < 7; ++i) {
    for (const std::size_t grown : {0U, 1U, 6U}) {
      Ledger ledger = ledger_of(7);
      ledger.leaves[i][20] ^= 1;
      for (std::size_t more = 0; more < grown; ++more) {
        ledger.approve(hash_of(200), hash_of(3), noon_ms);
      }
      const auto pulled = pull_all(ledger, held);
      ASSERT_TRUE(pulled.pull.finding()) << i << " " << grown;
      EXPECT_EQ(pulled.pull.finding()->kind, Kind::rewritten);
      EXPECT_EQ(pulled.pull.finding()->proofs[1].text, ledger.note());
    }
  }
}

TEST(Pull, FindsRecordsThatDoNotLeadToTheRootThatWasSigned) {
  const Ledger ledger = ledger_of(7);
  Pull pull(ledger.node(), {});
  const HistoryCall call = pull.next().value();
  Page page = ledger.page(call);
  std::vector<Bytes> swapped = ledger.leaves;
  std::swap(swapped[2], swapped[3]);
  page.leaves = ledger::PackedLeaves::of(swapped);
  EXPECT_TRUE(pull.take(call, page)->leaves.empty());
  EXPECT_EQ(pull.finding()->kind, Kind::tree_differs);
}

TEST(Pull, TakesNothingForProofThatTheNodeDidNotSign) {
  const Ledger ledger = ledger_of(7);
  const Ledger other("bravo", 2);
  Pull pull(ledger.node(), {});
  const HistoryCall call = pull.next().value();
  Page page = ledger.page(call);
  page.checkpoint = other.note();
  EXPECT_EQ(pull.take(call, page).error().code, Code::signature_invalid);
  EXPECT_FALSE(pull.finding());
  EXPECT_FALSE(pull.next());
}

TEST(Pull, EndsWhereANodeGivesNoRecords) {
  const Ledger ledger = ledger_of(7);
  Pull pull(ledger.node(), {});
  const HistoryCall call = pull.next().value();
  Page page = ledger.page(call);
  page.leaves = {};
  EXPECT_EQ(pull.take(call, page).error().code, Code::malformed);
  EXPECT_FALSE(pull.next());
}

TEST(Pull, AsksARefusingNodeForItsCheckpointAlone) {
  Ledger ledger = ledger_of(7);
  const PullPosition held = pull_all(ledger, {}).pull.position();
  Pull pull(ledger.node(), held);
  ASSERT_TRUE(pull.take_refusal({Code::malformed, "no such record"}));
  const HistoryCall alone{0, 1, 0};
  EXPECT_EQ(pull.next(), alone);
  ledger.leaves.resize(3);
  EXPECT_TRUE(pull.take(alone, ledger.page(alone)).has_value());
  EXPECT_EQ(pull.finding()->kind, Kind::shrunk);
}

TEST(Pull, DoesNotCallANodeARewriterThatOnlyRefuses) {
  const Ledger ledger = ledger_of(7);
  Pull first(ledger.node(), {});
  EXPECT_FALSE(first.take_refusal({Code::io, "a bad disk"}));
  EXPECT_FALSE(first.next());

  Pull pull(ledger.node(), pull_all(ledger, {}).pull.position());
  ASSERT_TRUE(pull.take_refusal({Code::io, "a bad disk"}));
  const auto taken = answer_next(pull, ledger);
  ASSERT_FALSE(taken.has_value());
  EXPECT_EQ(taken.error().message, "a bad disk");
  EXPECT_FALSE(pull.finding());
}

#if QUORATE_PLANT
// forgetful_audit, of which every test above would have to hear.
TEST(Pull, ThatForgetsWhatItPulledFindsNothing) {
  const PullPosition held = pull_all(ledger_of(7), {}).pull.position();
  Ledger shrunk = ledger_of(5);
  Ledger rewritten = ledger_of(7);
  rewritten.leaves[2][20] ^= 1;
  for (const bool forgets : {false, true}) {
    plant::plant(forgets ? plant::Bug::forgetful_audit : plant::Bug::none);
    for (const Ledger* ledger : {&shrunk, &rewritten}) {
      EXPECT_EQ(pull_all(*ledger, held).pull.finding().has_value(), !forgets);
    }
    // And what others cosigned of it is forgotten as well.
    LedgerCheck check(shrunk.node());
    check.expect({3, hash_of(9)}, Finding{Kind::split, {"alpha"}, "two views", {}, {}});
    for (const Bytes& leaf : shrunk.leaves) check.take(leaf);
    EXPECT_EQ(check.findings().empty(), forgets);
  }
  plant::plant(plant::Bug::none);
}
#endif

}  // namespace
}  // namespace quorate::audit
