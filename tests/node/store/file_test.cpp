// What only a store in a file has: an owner, older layouts, a disk.

#include <sys/stat.h>

#include "node/store/pending_requests.h"
#include "node/store/roots.h"
#include "platform/sql/sqlite.h"
#include "tests/node/store/test_database.h"

namespace quorate::store {
namespace {

using testing::TemporaryFolder;
using StoreFile = WithStore;

TEST_F(StoreFile, OneFromBeforeLettersAndCardsOpensAndGetsTheirTables) {
  const Bytes fact = {1, 2, 3};
  ASSERT_TRUE(store_->put_fact("kept", fact));
  ASSERT_TRUE(store_->database().run("DROP TABLE letter"));
  ASSERT_TRUE(store_->database().run("DROP TABLE node_card"));
  reopen();
  EXPECT_EQ(store_->fact("kept").value(), fact);
  EXPECT_TRUE(pending_notes(store_->database()));
  EXPECT_TRUE(node_cards(store_->database()));
}

TEST_F(StoreFile, FileIsTheOwnersOnly) {
  struct stat status{};
  ASSERT_EQ(::stat((folder_ / "node.db").c_str(), &status), 0);
  EXPECT_EQ(status.st_mode & 0777, 0600u);
}

TEST_F(StoreFile, SecondProcessIsRefused) {
  const auto second = Store::open(folder_ / "node.db");
  ASSERT_FALSE(second.has_value());
  EXPECT_EQ(second.error().code, Code::io);
}

TEST_F(StoreFile, TheLayoutIsNeverLoweredButByTheWayBack) {
  EXPECT_EQ(store_->layout_number().value(), 2);
  commit([&] { return store_->enter_newest_layout(); });
  commit([&] { return store_->leave_newest_layout(); });
  EXPECT_EQ(store_->layout_number().value(), 2);
  commit([&] { return store_->enter_newest_layout(); });
  commit([&] { return store_->bar_older_releases(); });
  reopen();
  EXPECT_EQ(store_->layout_number().value(), 4);
  commit([&] { return store_->leave_newest_layout(); });
  EXPECT_EQ(store_->layout_number().value(), 3);
}

TEST_F(StoreFile, OneThatBarredTheOldestReleasesStillDoesAfterTheWayBack) {
  commit([&] { return store_->bar_older_releases(); });
  commit([&] { return store_->enter_newest_layout(); });
  commit([&] { return store_->leave_newest_layout(); });
  EXPECT_EQ(store_->layout_number().value(), 3);
}

TEST_F(StoreFile, OneWhoseNodeHasMovedIsOpenedByNoReleaseAndNamesItsCopy) {
  const std::filesystem::path file = folder_ / "node.db";
  store_.reset();
  EXPECT_EQ(Store::moved_to(file).value(), std::nullopt);
  reopen();
  ASSERT_TRUE(store_->bar_all_releases(Bytes{7, 7}));
  EXPECT_LT(store_->layout_number().value(), 0) << "earlier releases take 0 for a new file";
  store_.reset();
  EXPECT_EQ(Store::moved_to(file).value(), (Bytes{7, 7}));
  const auto refused = Store::open(file);
  ASSERT_FALSE(refused.has_value());
  EXPECT_EQ(refused.error().code, Code::configuration);
  EXPECT_NE(refused.error().message.find("database move"), std::string::npos);
}

TEST_F(StoreFile, AskingWhetherOneHasMovedMakesNone) {
  EXPECT_EQ(Store::moved_to(folder_ / "other.db").value(), std::nullopt);
  EXPECT_FALSE(std::filesystem::exists(folder_ / "other.db"));
}

TEST_F(StoreFile, ADatabaseThatIsHandedInIsOnlyReadAndNeedsItsTables) {
  const std::filesystem::path file = folder_ / "shared.db";
  for (int i = 0; i < 2; ++i)
    EXPECT_EQ(Store::open(sql::Sqlite::open(file).value()).error().code, Code::configuration);
  ASSERT_TRUE(Store::create(sql::Sqlite::open(file).value()));
  store_ = Store::open(sql::Sqlite::open(file).value()).value();
  EXPECT_EQ(store_->layout_number().value(), Store::newest_layout);
  EXPECT_EQ(count("fact"), 0);
  ASSERT_TRUE(database().run("PRAGMA user_version = 5"));
  store_.reset();
  EXPECT_NE(Store::open(sql::Sqlite::open(file).value()).error().message.find("newer release"),
            std::string::npos);
}

TEST(Database, FullDiskFailsTheTransactionAndLosesNothing) {
  const TemporaryFolder folder;
  const auto database = sql::Sqlite::open(folder / "full.db").value();
  ASSERT_TRUE(database->run("CREATE TABLE thing (bytes BLOB)"));
  ASSERT_TRUE(database->run("INSERT INTO thing VALUES (x'01')"));
  ASSERT_TRUE(database->run("PRAGMA max_page_count = 4"));
  ASSERT_TRUE(database->begin());
  const Status inserted = database->run("INSERT INTO thing VALUES (zeroblob(100000))");
  ASSERT_FALSE(inserted.has_value());
  EXPECT_EQ(inserted.error().code, Code::io);
  database->roll_back();
  // Room again, and everything is as it was.
  ASSERT_TRUE(database->run("PRAGMA max_page_count = 1000"));
  ASSERT_TRUE(database->begin());
  ASSERT_TRUE(database->run("INSERT INTO thing VALUES (zeroblob(100000))"));
  ASSERT_TRUE(database->commit());
  auto count = database->query("SELECT count(*) FROM thing").value();
  ASSERT_TRUE(count.step().value());
  EXPECT_EQ(count.integer(0), 2);
}

TEST(Database, NamesTheFileThatItCannotOpen) {
  const TemporaryFolder folder;
  const auto database = sql::Sqlite::open(folder / "missing" / "node.db");
  ASSERT_FALSE(database.has_value());
  EXPECT_EQ(database.error().code, Code::io);
  EXPECT_NE(database.error().message.find("missing/node.db"), std::string::npos);
}

TEST(Database, OddFileNamesArePathsAndNotOptions) {
  const TemporaryFolder folder;
  ASSERT_TRUE(sql::Sqlite::open(folder / "a?mode=memory#%41.db").has_value());
  EXPECT_TRUE(std::filesystem::exists(folder / "a?mode=memory#%41.db"));
}

}  // namespace
}  // namespace quorate::store
