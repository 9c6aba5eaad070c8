// A ledger to which another replica appends.

#include <bit>

#include "tests/node/ledger/two_replicas.h"

namespace quorate::ledger {
namespace {

class ReadingAgain : public ::testing::Test, protected testing::TwoReplicas {
 protected:
  // The database as it was when the ledger had that size and that checkpoint.
  void go_back(std::uint64_t size, const std::string& note) {
    edit("DELETE FROM leaf WHERE number >= " + std::to_string(size));
    edit("DELETE FROM subtree WHERE number >= " +
         std::to_string(size - static_cast<std::uint64_t>(std::popcount(size))));
    sql::Query put = stored->database().query("UPDATE checkpoint SET note = ?1").value();
    ASSERT_TRUE(put.bind(1, note).run());
  }
};

TEST_F(ReadingAgain, TwoReplicasWriteOneTreeAndKnowEachOfItsBeginnings) {
  std::vector<Hash> hashes;
  for (std::uint64_t round = 0; round < 24; ++round) {
    testing::OneReplica& writer = round % 3 == 0 ? a : b;
    const std::uint64_t before = hashes.size();
    EXPECT_EQ(writer.turn().ledger().tree().value(), (Tree{before, ledger::tree_root(hashes)}));
    writer.node.grow(round % 7 + 1);
    const History added = writer.ledger().history(before, 1000, 0).value();
    for (const Bytes& leaf : ledger::unpacked(added.leaves)) {
      hashes.push_back(leaf_hash(leaf));
    }
  }
  Ledger& ledger = a.turn().ledger();
  const Tree tree = ledger.tree().value();
  ASSERT_EQ(tree.size, hashes.size());
  for (std::size_t size = 0; size <= hashes.size(); ++size) {
    EXPECT_EQ(ledger.root_at(size).value(), ledger::tree_root(std::span(hashes).first(size)));
  }
  EXPECT_EQ(ledger.root_at(tree.size + 1).value(), std::nullopt);
  for (std::size_t index = 0; index < hashes.size(); ++index) {
    EXPECT_TRUE(includes(tree, index, hashes[index], ledger.receipt(index).value().path));
  }
  EXPECT_TRUE(testing::verify_all(a.node));
}

TEST_F(ReadingAgain, CostsFewRoundTripsHoweverLargeTheTreeIs) {
  a.node.grow(1535);
  const Tree known = a.ledger().tree().value();
  b.turn().node.grow(511);

  a.line.queries = 0;
  EXPECT_EQ(a.turn().ledger().root_at(known.size).value(), known.root);
  EXPECT_EQ(a.ledger().last_record_ms().value(), 1'000'000u + 2045);
  EXPECT_EQ(a.line.queries, 2u);

  a.line.queries = 0;
  a.turn();
  EXPECT_EQ(a.line.queries, 1u);

  a.line.queries = 0;
  EXPECT_TRUE(a.ledger().receipt(700));
  EXPECT_LE(a.line.queries, 3u);
  // Over several pages of leaves and hashes.
  EXPECT_TRUE(testing::verify_all(a.node));
}

TEST_F(ReadingAgain, GoesOnWithAShorterOrAnotherLedgerAndTellsSo) {
  a.node.grow(10);
  const Tree common = a.ledger().tree().value();
  const std::string note = a.ledger().note().value();
  for (const std::uint64_t instead : {0U, 3U, 5U, 30U}) {
    go_back(10, note);
    a.turn().node.grow(5);
    const Tree known = a.ledger().tree().value();
    go_back(10, note);
    b.turn().node.grow(instead);

    EXPECT_EQ(a.turn().ledger().tree().value(), b.ledger().tree().value());
    EXPECT_EQ(a.ledger().root_at(10).value(), common.root);
    const std::optional<Hash> root = a.ledger().root_at(known.size).value();
    EXPECT_EQ(root.has_value(), instead >= 5);
    EXPECT_NE(root, known.root);
  }
}

TEST_F(ReadingAgain, BelievesNoHashThatTheCheckpointDoesNotCover) {
  a.node.grow(4);
  b.turn().node.grow(4);
  edit("UPDATE subtree SET hash = (SELECT hash FROM subtree WHERE number = 0) WHERE number = 2");
  EXPECT_EQ(b.ledger().root_at(4).error().code, Code::ledger_rewritten);
  edit("UPDATE subtree SET hash = (SELECT hash FROM subtree WHERE number = 0) WHERE number = 6");
  EXPECT_EQ(a.ledger().read_again().error().code, Code::ledger_rewritten);
}

TEST_F(ReadingAgain, FindsWhatAnotherReplicaHasArchivedOrErased) {
  testing::live_days(a.node, 32);
  const Tree at_the_end_of_a_segment = a.ledger().tree().value();
  testing::live_days(a.node, 40);
  const auto before = testing::all_answers(a.node).value();
  ASSERT_TRUE(b.turn().archive_before(40));
  ASSERT_EQ(number("SELECT min(number) FROM leaf"), 32);
  EXPECT_EQ(testing::all_answers(a.turn().node).value(), before);
  EXPECT_TRUE(testing::verify_all(a.node));

  ASSERT_EQ(a.ledger().history(1, 1, 0).value().texts.size(), 3u);
  ASSERT_TRUE(b.turn().erase_before(2));
  EXPECT_EQ(a.turn().ledger().history(1, 1, 0).value().texts.size(), 0u);

  std::filesystem::remove_all(folder / "archive");
  EXPECT_EQ(a.turn().ledger().root_at(32).value(), at_the_end_of_a_segment.root);
  EXPECT_EQ(a.ledger().root_at(21).error().code, Code::io);
}

}  // namespace
}  // namespace quorate::ledger
