// A sync that fails: nothing that was committed is lost, and nothing goes on in the old file.

#include <gtest/gtest.h>
#include <sys/stat.h>

#include "node/store/store.h"
#include "platform/sql/files.h"
#include "platform/sql/sqlite.h"
#include "tests/support/failing_disk.h"
#include "tests/support/temporary_folder.h"

namespace quorate::store {
namespace {

using testing::FailingDisk;
using testing::TemporaryFolder;

class FailingDiskTest : public ::testing::Test {
 protected:
  void SetUp() override { reopen(); }
  void reopen() {
    store_.reset();
    auto store = Store::open(file_);
    ASSERT_TRUE(store.has_value()) << store.error().message;
    store_ = std::move(*store);
  }
  Status put(std::uint8_t value) {
    QUORATE_TRY(Transaction transaction, store_->begin());
    QUORATE_CHECK(store_->put_fact("value", Bytes{value}));
    return transaction.commit();
  }
  // More than SQLite lets its log hold: it empties it after the commit.
  Status put_much(std::uint8_t value) {
    QUORATE_TRY(Transaction transaction, store_->begin());
    QUORATE_CHECK(store_->put_fact("much", Bytes(much, value)));
    return transaction.commit();
  }
  std::optional<Bytes> value() { return store_->fact("value").value(); }
  bool exists(const std::string& name) { return std::filesystem::exists(folder_ / name); }

  static constexpr std::size_t much = 6 << 20;
  TemporaryFolder folder_;
  FailingDisk disk_;
  std::filesystem::path file_ = folder_ / "node.db";
  std::unique_ptr<Store> store_;
};

// As with a quota: the file system has room, and the file may not grow.
TEST_F(FailingDiskTest, AFailedWriteIsReportedUntilWritingWorksAgain) {
  sql::Database& database = store_->database();
  database.inspect_disk();
  EXPECT_EQ(database.write_problem(), "");
  ASSERT_TRUE(database.run("PRAGMA max_page_count=1"));
  ASSERT_FALSE(put_much(1));
  database.inspect_disk();
  EXPECT_NE(database.write_problem().find("full"), std::string::npos);

  ASSERT_TRUE(database.run("PRAGMA max_page_count=1000000"));
  database.inspect_disk();
  EXPECT_EQ(database.write_problem(), "");
  reopen();  // the trial has left no table behind that the store would refuse
}

// The disk is well again by the time of the copy's own syncs, which are not SQLite's.
TEST_F(FailingDiskTest, FailsTheTransactionAndGoesOnInACopyUnderANewName) {
  ASSERT_TRUE(put(1));
  disk_.fail_syncs();
  const Status failed = put(2);
  ASSERT_FALSE(failed.has_value());
  EXPECT_EQ(failed.error().code, Code::io);
  disk_.heal();
  ASSERT_TRUE(put(3));
  EXPECT_EQ(value(), Bytes{3});
  EXPECT_TRUE(exists("node.db.moved-2"));
  struct stat status{};
  ASSERT_EQ(::stat((folder_ / "node.db.moved-2").c_str(), &status), 0);
  EXPECT_EQ(status.st_mode & 0777, 0600u);
}

TEST_F(FailingDiskTest, IsPoisonedUntilTheCopyWorks) {
  ASSERT_TRUE(put(1));
  disk_.fail_syncs();
  ASSERT_FALSE(put(2));
  ASSERT_FALSE(put(3));
  ASSERT_FALSE(put(4));
  EXPECT_FALSE(exists("node.db.moved-2.part"));
  disk_.heal();
  ASSERT_TRUE(put(5));
  EXPECT_EQ(value(), Bytes{5});
}

TEST_F(FailingDiskTest, TellsTheOperatorOnce) {
  ASSERT_TRUE(put(1));
  EXPECT_FALSE(store_->database().take_alarm().has_value());
  disk_.fail_syncs();
  ASSERT_FALSE(put(2));
  EXPECT_TRUE(store_->database().take_alarm().has_value());
  EXPECT_FALSE(store_->database().take_alarm().has_value());
  disk_.heal();
  ASSERT_TRUE(put(3));
  const std::optional<std::string> alarm = store_->database().take_alarm();
  ASSERT_TRUE(alarm.has_value());
  EXPECT_NE(alarm->find("node.db.moved-2"), std::string::npos) << *alarm;
}

TEST_F(FailingDiskTest, RestartFindsTheCopyAndRemovesWhatItCameFrom) {
  ASSERT_TRUE(put(1));
  disk_.fail_syncs();
  ASSERT_FALSE(put(2));
  disk_.heal();
  ASSERT_TRUE(put(3));
  reopen();
  EXPECT_EQ(value(), Bytes{3});
  EXPECT_FALSE(exists("node.db"));
  EXPECT_FALSE(exists("node.db-wal"));
  // And once more.
  disk_.fail_syncs();
  ASSERT_FALSE(put(4));
  disk_.heal();
  ASSERT_TRUE(put(5));
  reopen();
  EXPECT_EQ(value(), Bytes{5});
  EXPECT_TRUE(exists("node.db.moved-3"));
  EXPECT_FALSE(exists("node.db.moved-2"));
}

TEST_F(FailingDiskTest, AbandonedTransactionIsNotInTheCopy) {
  ASSERT_TRUE(put(1));
  disk_.fail_syncs();
  ASSERT_FALSE(put(2));
  disk_.heal();
  {
    ASSERT_TRUE(store_->begin());
  }
  EXPECT_EQ(value(), Bytes{1});
}

TEST_F(FailingDiskTest, ASyncThatSqliteMakesByItselfPoisonsLikeOurs) {
  ASSERT_TRUE(put(1));
  disk_.fail_syncs(FailingDisk::Of::databases);
  const Status failed = put_much(7);
  ASSERT_FALSE(failed.has_value());
  EXPECT_EQ(failed.error().code, Code::io);
  EXPECT_FALSE(put(2)) << "its own sync, of the log, would have gone well";
  EXPECT_TRUE(store_->database().take_alarm().has_value());
  disk_.heal();
  ASSERT_TRUE(put(3));
  EXPECT_NE(store_->database().problem().find("node.db.moved-2"), std::string::npos);
  reopen();
  EXPECT_EQ(value(), Bytes{3});
  EXPECT_EQ(store_->fact("much").value(), Bytes(much, 7)) << "it was durable in the log";
  EXPECT_EQ(store_->database().problem(), "");
}

TEST_F(FailingDiskTest, ATransactionWhoseLogCouldNotBeEmptiedStandsInTheCopy) {
  disk_.fail_syncs(FailingDisk::Of::databases, 1);
  ASSERT_TRUE(put_much(7));
  EXPECT_TRUE(exists("node.db.moved-2"));
  EXPECT_TRUE(store_->database().take_alarm().has_value());
  EXPECT_EQ(store_->fact("much").value(), Bytes(much, 7));
}

TEST_F(FailingDiskTest, EmptyingThatWasPostponedPoisonsWhenItsTimeComes) {
  sql::Database& database = store_->database();
  database.postpone_emptying();
  disk_.fail_syncs(FailingDisk::Of::databases);
  ASSERT_TRUE(put_much(7)) << "the commit did not sync the database";
  EXPECT_TRUE(database.empty_log(3 * sql::Database::long_log_pages)) << "the log is shorter";
  EXPECT_FALSE(database.empty_log(sql::Database::long_log_pages));
  EXPECT_TRUE(database.take_alarm().has_value());
  EXPECT_FALSE(put(2));
  disk_.heal();
  ASSERT_TRUE(put(3));
  EXPECT_TRUE(exists("node.db.moved-2"));
  EXPECT_EQ(store_->fact("much").value(), Bytes(much, 7));
}

TEST_F(FailingDiskTest, ALogThatNobodyEmptiesDoesNotGrowWithoutEnd) {
  store_->database().postpone_emptying();
  for (std::uint8_t i = 0; i < 6; ++i) ASSERT_TRUE(put_much(i));
  EXPECT_LT(std::filesystem::file_size(folder_ / "node.db-wal"), 5 * much);
}

TEST(Statements, AreKnownByTheirTextWhereverItStands) {
  const TemporaryFolder folder;
  const std::unique_ptr<sql::Database> database = sql::Sqlite::open(folder / "any.db").value();
  std::string sql = "SELECT 1";
  for (const char digit : {'1', '2', '1'}) {
    sql.back() = digit;
    sql::Query one = database->query(sql.c_str()).value();
    sql::Query other = database->query(sql.c_str()).value();
    for (sql::Query* query : {&one, &other}) {
      ASSERT_TRUE(query->step().value());
      EXPECT_EQ(query->integer(0), digit - '0');
    }
  }
}

// The first write after the log was emptied begins it anew, with a sync, long before the commit.
TEST_F(FailingDiskTest, ASyncInTheMiddleOfATransactionPoisonsToo) {
  ASSERT_TRUE(put_much(7));
  disk_.fail_syncs(FailingDisk::Of::all, 1);
  ASSERT_FALSE(put_much(8));
  ASSERT_TRUE(put(1));
  EXPECT_TRUE(exists("node.db.moved-2"));
  EXPECT_EQ(store_->fact("much").value(), Bytes(much, 7));
}

TEST(Generations, AreOurNamesOnly) {
  const TemporaryFolder folder;
  for (const char* name : {"node.db-2", "node.db.moved-1", "node.db.moved-02", "node.db.moved-9x",
                           "node.db.moved-", "node.db.moved-7.part", "other.db.moved-8"}) {
    (void)folder.write(name, "");
  }
  EXPECT_EQ(sql::newest_generation(folder / "node.db"), folder / "node.db");
  (void)folder.write("node.db.moved-10", "");
  (void)folder.write("node.db.moved-9", "");
  EXPECT_EQ(sql::newest_generation(folder / "node.db"), folder / "node.db.moved-10");
  EXPECT_EQ(sql::next_generation(folder / "node.db"), folder / "node.db.moved-11");
}

}  // namespace
}  // namespace quorate::store
