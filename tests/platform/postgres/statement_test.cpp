#include <future>

#include "tests/platform/postgres/on_postgres.h"

namespace quorate::sql {
namespace {

using PostgresStatements = WithServer;
using ::testing::ElementsAre;
using ::testing::HasSubstr;

TEST_F(PostgresStatements, WaitHereUntilAnAnswerIsNeededAndLeaveAsOneForATable) {
  const std::string last_statement = "SELECT query FROM pg_stat_activity WHERE pid = " + process();
  ASSERT_THAT(database_->begin(), IsOk());
  for (int number = 0; number < 50; ++number) {
    ASSERT_THAT(put(number), IsOk());
    ASSERT_TRUE(query("INSERT INTO other (number) VALUES (?1)").bind(1, number).run());
  }
  EXPECT_THAT(server().changed_tables().value(), ElementsAre("item", "other"));
  EXPECT_EQ(administer(last_statement), "SELECT pg_backend_pid()");
  ASSERT_THAT(database_->commit(), IsOk());
  // A row's cmin is the number of the statement that wrote it.
  EXPECT_EQ(value("SELECT count(DISTINCT cmin::text) FROM item"), "1");
  EXPECT_EQ(items(), "50");
}

TEST_F(PostgresStatements, NameOnlyTheTablesInWhichRowsChanged) {
  ASSERT_TRUE(put(1) && database_->begin());
  ASSERT_TRUE(database_->run("DELETE FROM other"));
  ASSERT_TRUE(
      query("INSERT INTO item (number) VALUES (?1) ON CONFLICT DO NOTHING").bind(1, 1).run());
  EXPECT_THAT(server().changed_tables().value(), ElementsAre());
  ASSERT_TRUE(database_->run("UPDATE item SET size = 1"));
  EXPECT_THAT(server().changed_tables().value(), ElementsAre("item"));
  ASSERT_TRUE(database_->commit() && database_->begin());
  EXPECT_THAT(server().changed_tables().value(), ElementsAre());
}

TEST_F(PostgresStatements, FailWithTheFirstCauseUntilTheRollBack) {
  ASSERT_TRUE(server().lock(patient) && database_->begin() && put(1));
  ASSERT_TRUE(database_->run("DELETE FROM later"));
  EXPECT_THAT(items(), HasSubstr("\"later\" does not exist"));
  EXPECT_THAT(put(2), FailsSaying(Code::io, "\"later\" does not exist"));
  EXPECT_THAT(server().check_lock(), IsOk());
  EXPECT_THAT(database_->commit(), FailsSaying(Code::io, "\"later\" does not exist"));

  // Neither the statement that failed nor the one that was skipped counts as prepared.
  ASSERT_TRUE(database_->begin() && database_->run("CREATE TABLE later (a bigint)"));
  ASSERT_TRUE(database_->run("DELETE FROM later"));
  EXPECT_EQ(items(), "0");
  database_->roll_back();
  EXPECT_THAT(server().check_lock(), IsOk());
}

TEST_F(PostgresStatements, FailWhereATableWasChangedAndShowNoValues) {
  ASSERT_TRUE(put(1) && database_->run("ALTER TABLE item ADD CHECK (data <> 'sesame')"));
  const Status refused = put(2, "sesame");
  ASSERT_THAT(refused, FailsWith(Code::io));
  EXPECT_THAT(refused.error().message, ::testing::Not(HasSubstr("736573")));

  EXPECT_EQ(value("SELECT number FROM item"), "1");
  ASSERT_TRUE(database_->run("ALTER TABLE item ALTER number TYPE real"));
  EXPECT_THAT(query("SELECT number FROM item").step(), FailsWith(Code::io));
  ASSERT_THAT(server().connect(), IsOk());
  EXPECT_THAT(value("SELECT number FROM item"), HasSubstr("neither whole numbers nor bytes"));
  EXPECT_THAT(value("SELECT 1.5"), HasSubstr("neither whole numbers nor bytes"));
  EXPECT_EQ(value("SELECT -2::smallint"), "-2");
}

TEST_F(PostgresStatements, UseTheIndexOfATableThatIsKnownToBeEmpty) {
  ASSERT_TRUE(database_->run("VACUUM ANALYZE item"));
  EXPECT_THAT(value("EXPLAIN SELECT data FROM item WHERE number > 1 ORDER BY number"),
              HasSubstr("Index Scan using item_pkey"));
}

TEST_F(PostgresStatements, PrintNoNotices) {
  ::testing::internal::CaptureStderr();
  EXPECT_EQ(value("SELECT pg_advisory_unlock(7)"), "0");  // with a warning
  EXPECT_EQ(::testing::internal::GetCapturedStderr(), "");
  EXPECT_TRUE(database_->begin() && put(1) && database_->commit());
}

TEST_F(PostgresStatements, SeeOneMomentInASnapshotAndWriteNothing) {
  ASSERT_TRUE(put(1) && server().read_snapshot());
  ASSERT_THAT(put_item(*open(), 2), IsOk());
  EXPECT_THAT(put(3), FailsSaying(Code::io, "snapshot"));
  EXPECT_THAT(database_->begin(), FailsSaying(Code::io, "snapshot"));
  EXPECT_THAT(server().lock(patient), FailsSaying(Code::io, "snapshot"));
  EXPECT_EQ(items(), "1");
}

TEST_F(PostgresStatements, CountACommitAsFailedWhoseWaitForTheStandbyWasCancelled) {
  database_ = at(shared_url() + "?options=-cclient_min_messages%3Derror");
  ASSERT_THAT(server().connect(), IsOk());
  const std::string cancel =
      "SELECT pg_cancel_backend(pid) FROM pg_stat_activity WHERE wait_event = 'SyncRep'";
  shared_server().set("synchronous_standby_names", "absent");
  administer("CHECKPOINT");  // commits wait once the checkpointer has read the setting
  const auto cancelled = [&](const auto& write) {
    std::future<Status> written = std::async(std::launch::async, write);
    EXPECT_TRUE(eventually([&] { return administer(cancel) == "t"; }));
    return written.get();
  };
  EXPECT_TRUE(database_->begin() && put(1));
  EXPECT_THAT(cancelled([&] { return database_->commit(); }), FailsSaying(Code::io, "warning"));
  EXPECT_THAT(cancelled([&] { return put(2); }), FailsSaying(Code::io, "warning"));
  shared_server().set("synchronous_standby_names", "");
  EXPECT_EQ(items(), "2") << "they stand all the same";
  EXPECT_TRUE(database_->begin() && put(3) && database_->commit());
}

}  // namespace
}  // namespace quorate::sql
