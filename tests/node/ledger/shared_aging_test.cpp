// Pruning, erasing and archiving where replicas share the database and the archive's folder.

#include <fstream>

#include "node/ledger/maintenance.h"
#include "node/store/store.h"
#include "tests/node/ledger/two_replicas.h"

namespace quorate::ledger {
namespace {

namespace fs = std::filesystem;
using node::Maintenance;
using testing::a_day_ms;
using testing::OneReplica;
using testing::TwoReplicas;

class SharedAging : public ::testing::Test, protected TwoReplicas {};

TEST_F(SharedAging, ASegmentGoesOnWhileOthersOnlyAppend) {
  testing::live_days(a.node, 21);
  for (int slice = 0; slice < 4; ++slice) {
    ASSERT_TRUE(a.turn().archive_slice(21));
    b.turn().node.grow(1);
  }
  EXPECT_EQ(number("SELECT count(*) FROM segment"), 1);
}

TEST_F(SharedAging, HalfWrittenFilesAreBegunAnewAfterAnErasure) {
  testing::live_days(a.node, 40);
  while (!is_in_a_file(*this, "person 3.")) ASSERT_TRUE(a.archive_slice(40).value());
  ASSERT_EQ(number("SELECT count(*) FROM segment"), 0);
  ASSERT_TRUE(b.turn().erase_before(28));
  EXPECT_FALSE(is_in_a_file(*this, "person 3."));
  ASSERT_TRUE(a.turn().archive_before(40));
  expect_whole_and_erased(*this);
}

TEST_F(SharedAging, TextsThatADeadKeeperLeftAreEmptiedAndItsLeavesStay) {
  testing::live_days(a.node, 21);
  while (number("SELECT count(*) FROM segment") == 0) ASSERT_TRUE(a.archive_slice(21).value());
  edit("DELETE FROM segment");
  for (const char* name : {"0.texts.part", "7.leaves.99.part", "0.txt.1.part"}) {
    std::ofstream(folder / "archive" / name) << "x";
  }
  ASSERT_TRUE(b.turn().aging->archive_some(0, 0));
  EXPECT_FALSE(is_in_a_file(*this, "person 3."));
  EXPECT_EQ(archived_names(*this),
            (std::vector<std::string>{"0.leaves", "0.texts", "0.txt.1.part"}));
  EXPECT_EQ(b.ledger().archive().newest_claim().value(), 100u);
  ASSERT_TRUE(b.archive_before(21));
  EXPECT_TRUE(a.turn().shows("person 3."));
}

TEST_F(SharedAging, AnErasureThatAFailoverLostIsNotedAgain) {
  testing::live_days(a.node, 40);
  ASSERT_TRUE(a.archive_before(40));
  ASSERT_TRUE(a.age_out_before(32));
  edit("UPDATE segment SET erased = 0");
  ASSERT_TRUE(a.turn().age_out_before(32));
  EXPECT_EQ(number("SELECT min(erased) FROM segment"), 16);
  EXPECT_TRUE(testing::verify_all(a.node));
}

TEST_F(SharedAging, AnIndexWhoseFirstRowsAFailoverLostIsWrittenWhole) {
  a.node.grow(store::Texts::leaves_of_run);
  edit(
      "INSERT INTO text (leaf, request_id, texts) SELECT number, hash, hash FROM subtree"
      " WHERE number < 3000");
  while (number("SELECT count(*) FROM found") == 0) ASSERT_TRUE(a.aging->index_some().value());
  ASSERT_LT(number("SELECT count(*) FROM found"), 3000);
  edit("DELETE FROM found");
  ASSERT_TRUE(testing::until_done([&] { return a.turn().aging->index_some(); }));
  EXPECT_EQ(number("SELECT count(*) FROM found"), 3000);
}

TEST_F(SharedAging, ErasesWhatANodeOnItsOwnErases) {
  const testing::TemporaryFolder elsewhere;
  testing::NodeOfOne alone(elsewhere / "node.db");
  ASSERT_TRUE(alone.open());
  for (testing::NodeOfOne* node : {&alone, &a.node}) {
    node->put_in_force("{first profile}");
    testing::live_days(*node, 45);  // more salted hashes than one statement takes
    node->migrate_here();
    node->put_in_force("{second profile}");
    testing::live_days(*node, 60);
    const Hash id = statement::request_id(bytes_of(testing::certificate_of_day(47)));
    sql::Query keep =
        node->store()
            .database()
            .query("INSERT INTO kept_statement (request_id, first, statement) VALUES (?1, ?1, ?1)")
            .value();
    ASSERT_TRUE(keep.bind(1, id).run());
  }
  const Erased expected = erase(alone.store(), alone.ledger(), 50 * a_day_ms, 1000 * a_day_ms,
                                [](std::uint64_t, std::uint64_t) {})
                              .value();
  const Erased erased = b.turn().erase_before(50).value();
  EXPECT_EQ(erased.records, 50u);
  EXPECT_EQ(erased.verdicts, 50u);
  EXPECT_EQ(erased.texts, expected.texts);
  EXPECT_EQ(number("SELECT count(*) FROM kept_statement"), 0);
  EXPECT_EQ(testing::all_answers(a.turn().node).value(), testing::all_answers(alone).value());
}

TEST_F(SharedAging, ErasingEverythingKeepsTheProfileUnderWhichReplicasGoOn) {
  a.node.put_in_force("{profile}");
  testing::live_days(a.node, 3);
  ASSERT_TRUE(b.turn().erase_before(3));
  testing::live_days(a.turn().node, 4);
  EXPECT_TRUE(a.shows("{profile}"));
}

class SharedUpkeep : public ::testing::Test, protected TwoReplicas {
 protected:
  static constexpr std::uint64_t start_ms = 100 * a_day_ms;
  static constexpr Maintenance::Ages ages{0, 9 * 86'400};

  static Maintenance::Time after(std::int64_t seconds) {
    return {start_ms + static_cast<std::uint64_t>(seconds) * 1000, seconds * 1000};
  }
  static Maintenance started(OneReplica& replica, Maintenance::Time time = after(0),
                             Maintenance::Confirmed vouched = Maintenance::Confirmed::no) {
    Maintenance maintenance(replica.turn().node.store(), replica.ledger(), testing::segments_of_16);
    EXPECT_TRUE(maintenance.load(time, vouched));
    store::Transaction transaction = replica.node.store().begin().value();
    EXPECT_TRUE(maintenance.begin(time));
    EXPECT_TRUE(transaction.commit());
    return maintenance;
  }
  static void work(Maintenance& maintenance, Maintenance::Time time) {
    ASSERT_TRUE(testing::until_done([&] { return Result<bool>(maintenance.work(time, ages)); }));
  }
  static std::string fault_of(Maintenance& maintenance) {
    const auto faults = maintenance.faults(after(0), ages);
    return faults.empty() ? std::string() : faults.front().code.text();
  }
  std::uint64_t stored_horizon() { return *store::Horizon(stored->database()).time_ms().value(); }
};

TEST_F(SharedUpkeep, TakesNoTurnWhileNothingIsDue) {
  Maintenance keeper = started(a);
  Maintenance other = started(b);
  ASSERT_TRUE(keeper.is_due(after(0)));
  work(keeper, after(0));
  other.watch(after(0));
  EXPECT_GT(other.figures().database_bytes, 0u);

  a.turn().line.queries = b.turn().line.queries = 0;
  other.stand_by(after(0));
  EXPECT_FALSE(other.is_due({start_ms + 999, 999}));
  EXPECT_TRUE(other.is_due(after(1)));
  EXPECT_FALSE(keeper.is_due(after(9)));
  EXPECT_TRUE(keeper.is_due(after(10)));
  EXPECT_EQ(keeper.figures().horizon_ms, after(10).wall_ms);
  EXPECT_EQ(a.line.queries + b.line.queries, 0u);
}

TEST_F(SharedUpkeep, TheHorizonGoesDownOnlyAtTheOperatorsWord) {
  Maintenance keeper = started(a);
  Maintenance other = started(b);
  work(keeper, after(7200));
  ASSERT_EQ(stored_horizon(), after(7200).wall_ms);
  ASSERT_TRUE(other.read_again());
  other.stand_by(after(7100));
  store::Transaction stop = b.node.store().begin().value();
  ASSERT_TRUE(other.keep());
  ASSERT_TRUE(stop.commit());
  EXPECT_EQ(stored_horizon(), after(7200).wall_ms);

  (void)started(b, after(60), Maintenance::Confirmed::yes);
  ASSERT_TRUE(keeper.read_again());
  EXPECT_EQ(keeper.horizon_ms(), after(60).wall_ms);
}

TEST_F(SharedUpkeep, AClockThatWasAheadLeavesNoTraceOnceItIsSet) {
  Maintenance maintenance = started(a);
  maintenance.stand_by({start_ms + 30 * a_day_ms, 3'600'000});
  ASSERT_GT(maintenance.horizon_ms(), after(3601).wall_ms);
  work(maintenance, after(3601));
  EXPECT_EQ(stored_horizon(), after(3601).wall_ms);
}

TEST_F(SharedUpkeep, RowsStayInTheDatabaseWhileAReplicaCantSeeTheirFiles) {
  testing::live_days(a.node, 21);
  const testing::TemporaryFolder elsewhere;
  OneReplica apart(stored->database(), elsewhere.path());
  Maintenance keeper = started(a);
  Maintenance other = started(apart);
  work(keeper, after(0));
  ASSERT_EQ(number("SELECT count(*) FROM segment"), 1);

  for (const std::int64_t second : {60, 120}) {
    apart.turn();
    other.watch(after(second - 1));
    work(keeper, after(second));
    EXPECT_EQ(number("SELECT min(number) FROM leaf"), 0);
    EXPECT_EQ(fault_of(keeper), "upkeep_failed");
    EXPECT_EQ(fault_of(other), "archive_damaged");
  }

  fs::create_directory_symlink(folder / "archive", elsewhere / "archive");
  other.watch(after(179));
  work(keeper, after(180));
  EXPECT_EQ(number("SELECT min(number) FROM leaf"), 16);
  EXPECT_EQ(fault_of(keeper), "");
  EXPECT_EQ(fault_of(other), "");
}

}  // namespace
}  // namespace quorate::ledger
