// What holds on either driver.

#include <limits>

#include "tests/platform/sql/with_database.h"

namespace quorate::sql {
namespace {

using AnyDriver = WithDatabase;

TEST_F(AnyDriver, AMissingIntegerIsNoValueButAMissingHashIsDamage) {
  using Hash = ByteArray<4>;
  const char* const data = "SELECT data FROM item WHERE number = ?1";
  EXPECT_EQ(database_->value<std::uint64_t>("SELECT max(number) FROM item").value(), std::nullopt);
  ASSERT_THAT(database_->begin(), IsOk());
  ASSERT_THAT(put(1, "abcd"), IsOk());
  ASSERT_THAT(database_->run("INSERT INTO item (number) VALUES (2)"), IsOk());
  ASSERT_THAT(database_->commit(), IsOk());

  EXPECT_EQ(database_->value_or(std::uint64_t{0}, "SELECT max(number) FROM item").value(), 2U);
  EXPECT_EQ(database_->value<Hash>(data, std::int64_t{1}).value(), (Hash{'a', 'b', 'c', 'd'}));
  EXPECT_FALSE(database_->value<Hash>(data, std::int64_t{2}).has_value());
  EXPECT_EQ(database_->value<Hash>(data, std::int64_t{3}).value(), std::nullopt);
}

TEST_F(AnyDriver, GivesBackWhatWasBound) {
  constexpr std::int64_t least = std::numeric_limits<std::int64_t>::min();
  constexpr std::int64_t most = std::numeric_limits<std::int64_t>::max();
  const Bytes odd{0, '\'', '\\', 0xff, 0};
  ASSERT_THAT(database_->begin(), IsOk());
  {
    Query insert = query("INSERT INTO item (number, data, size) VALUES (?1, ?2, ?3)");
    ASSERT_THAT(insert.bind(1, least).bind_null(2).bind_null(3).run(), IsOk());
    insert.reset();
    ASSERT_THAT(insert.bind(1, -1).bind(2, ByteView()).bind(3, most).run(), IsOk());
    insert.reset();
    ASSERT_THAT(insert.bind(1, most).bind_view(2, odd).run(), IsOk());
  }
  ASSERT_THAT(database_->commit(), IsOk());

  Query all = query("SELECT number, data, size FROM item ORDER BY number");
  ASSERT_TRUE(all.step().value());
  EXPECT_EQ(all.integer(0), least);
  EXPECT_TRUE(all.is_null(1) && all.is_null(2));
  EXPECT_EQ(all.integer(2), 0);
  ASSERT_TRUE(all.step().value());
  EXPECT_EQ(all.text(0), "-1");
  EXPECT_TRUE(!all.is_null(1) && all.view(1).empty());
  ASSERT_TRUE(all.step().value());
  EXPECT_EQ(all.blob(1), odd);
  EXPECT_EQ(all.integer(2), most) << "a parameter keeps its value";
  EXPECT_FALSE(all.step().value());
}

TEST_F(AnyDriver, NeedsViewedBytesOnlyUntilRunHasReturned) {
  ASSERT_THAT(database_->begin(), IsOk());
  Bytes bytes{'a'};
  ASSERT_TRUE(query("INSERT INTO item (number, data) VALUES (1, ?1)").bind_view(1, bytes).run());
  bytes[0] = 'b';
  ASSERT_THAT(put(2, text_of(bytes)), IsOk());
  bytes[0] = 'c';
  ASSERT_THAT(database_->commit(), IsOk());
  EXPECT_EQ(value("SELECT data FROM item WHERE number = 1"), "a");
  EXPECT_EQ(value("SELECT data FROM item WHERE number = 2"), "b");
}

TEST_F(AnyDriver, TakesParametersInAnyOrderAndWithGaps) {
  Query select = query("SELECT ?4 - ?2, '?1', ?4, 1 = 1");
  ASSERT_TRUE(select.bind(1, 100).bind(2, 3).bind(4, 10).step().value());
  EXPECT_EQ(select.integer(0), 7);
  EXPECT_EQ(select.text(1), "?1");
  EXPECT_EQ(select.integer(2), 10);
  EXPECT_EQ(select.integer(3), 1);
}

TEST_F(AnyDriver, ForgetsParametersWhenAQueryEnds) {
  ASSERT_THAT(put(1, "secret"), IsOk());
  ASSERT_TRUE(query("INSERT INTO item (number, data) VALUES (?1, ?2)").bind(1, 2).run());
  EXPECT_EQ(value("SELECT count(data) FROM item"), "1");
}

TEST_F(AnyDriver, TakesRowsInWhichAColumnIsAlwaysNull) {
  ASSERT_THAT(database_->begin(), IsOk());
  for (const int number : {1, 2}) {
    Query insert = query("INSERT INTO item (size, data, number) VALUES (?3, ?2, ?1)");
    ASSERT_THAT(insert.bind(1, number).bind_null(2).bind_null(3).run(), IsOk());
  }
  ASSERT_THAT(database_->commit(), IsOk());
  EXPECT_EQ(value("SELECT count(*) FROM item WHERE data IS NULL AND size IS NULL"), "2");
}

TEST_F(AnyDriver, AddsUpNumbers) {
  ASSERT_TRUE(put(-1'000'000'000'000) && put(-20'000));
  EXPECT_EQ(value("SELECT sum(number) FROM item"), "-1000000020000");
  EXPECT_EQ(value("SELECT sum(number - number) FROM item"), "0");
}

TEST_F(AnyDriver, HasTwoQueriesOfOneTextAtOnce) {
  ASSERT_TRUE(put(1) && put(2) && put(3));
  const char* const sql = "SELECT number FROM item WHERE number >= ?1 ORDER BY number";
  Query outer = query(sql);
  ASSERT_TRUE(outer.bind(1, 1).step().value());
  {
    Query inner = query(sql);
    ASSERT_TRUE(inner.bind(1, 3).step().value());
    EXPECT_EQ(inner.integer(0), 3);
  }
  ASSERT_TRUE(outer.step().value());
  EXPECT_EQ(outer.integer(0), 2);
  outer.reset();
  ASSERT_TRUE(outer.step().value());
  EXPECT_EQ(outer.integer(0), 1);
}

TEST_F(AnyDriver, RunsATransactionsStatementsAsIfInTheirOrder) {
  const char* const unless_there =
      "INSERT INTO item (number, data) VALUES (?1, ?2) ON CONFLICT DO NOTHING";
  ASSERT_THAT(database_->begin(), IsOk());
  ASSERT_TRUE(put(1, "deleted") && database_->run("DELETE FROM item") && put(1, "first"));
  ASSERT_TRUE(query(unless_there).bind(1, 1).bind(2, "second").run());
  ASSERT_TRUE(query(unless_there).bind(1, 2).bind(2, "first").run());
  ASSERT_TRUE(query(unless_there).bind(1, 2).bind(2, "second").run());
  ASSERT_TRUE(database_->run("INSERT INTO other (number) SELECT number FROM ITEM") && put(3));
  EXPECT_EQ(value("SELECT count(*) FROM other"), "2");
  EXPECT_EQ(value("SELECT data FROM item WHERE number = 1"), "first");
  EXPECT_EQ(value("SELECT data FROM item WHERE number = 2"), "first");
  EXPECT_EQ(items(), "3");
  EXPECT_THAT(database_->commit(), IsOk());
}

TEST_F(AnyDriver, CountsChangedRows) {
  const std::uint64_t before = database_->total_changes();
  ASSERT_TRUE(database_->begin() && put(1) && put(2));
  EXPECT_EQ(database_->total_changes(), before + 2);
  ASSERT_TRUE(put(3) && database_->run("DELETE FROM item WHERE number = 9"));
  EXPECT_EQ(query("UPDATE item SET size = 1 WHERE number > 1").run_and_count().value(), 2U);
  EXPECT_EQ(items(), "3");
  EXPECT_EQ(database_->total_changes(), before + 5);
}

TEST_F(AnyDriver, KeepsWhatWasCommittedAndNothingElse) {
  ASSERT_TRUE(database_->begin() && put(1) && database_->commit());
  ASSERT_TRUE(database_->begin() && put(2) && items() == "2" && put(3));
  database_->roll_back();
  EXPECT_EQ(items(), "1");
  ASSERT_TRUE(database_->begin() && put(4) && items() == "2");
  EXPECT_EQ(database_->begun(), 3U);
  EXPECT_EQ(database_->rolled_back(), 1U);
  database_.reset();
  database_ = open();
  EXPECT_EQ(items(), "1");
}

TEST_F(AnyDriver, FailsATransactionThatBreaksAKeyAndGoesOn) {
  ASSERT_TRUE(database_->begin() && put(1));
  Status outcome = put(1);
  if (outcome) outcome = database_->commit();
  EXPECT_THAT(outcome, FailsWith(Code::io));
  if (database_->is_in_transaction()) database_->roll_back();
  EXPECT_EQ(database_->rolled_back(), 1U);
  EXPECT_EQ(items(), "0");
  EXPECT_TRUE(database_->begin() && put(1) && database_->commit());
}

TEST_F(AnyDriver, TakesATransactionOfManyMegabytes) {
  const std::uint64_t before = database_->size_bytes().value();
  std::string noise(50'000, ' ');
  std::uint32_t state = 1;
  for (char& c : noise) c = static_cast<char>((state = state * 1664525 + 1013904223) >> 24);
  ASSERT_THAT(database_->begin(), IsOk());
  for (int number = 0; number < 100; ++number) ASSERT_THAT(put(number, noise), IsOk());
  ASSERT_THAT(database_->commit(), IsOk());
  EXPECT_EQ(items(), "100");
  EXPECT_TRUE(value("SELECT data FROM item WHERE number = 99") == noise);
  EXPECT_GT(database_->size_bytes().value(), before + 4'900'000);
}

// Writes a row with each commit, and fails where it is told to.
class NotingWatch final : public CommitWatch {
 public:
  explicit NotingWatch(Database& database) : database_(database) { database.watch_commits(this); }
  ~NotingWatch() override { database_.watch_commits(nullptr); }

  Status before_begin() override { return note('b'); }
  Status before_commit() override {
    QUORATE_CHECK(put_item(database_, 100 + std::ssize(calls)));
    return note('c');
  }
  Status after_commit() override { return note('a'); }
  void commit_failed(const Error& /*error*/) override { calls += 'f'; }

  std::string calls;
  char failing = 0;

 private:
  Status note(char call) {
    calls += call;
    if (call == failing) return fail(Code::io, "the watch says no");
    return Done{};
  }

  Database& database_;
};

TEST_F(AnyDriver, LetsItsWatchWriteInAndRefuseEachTransaction) {
  NotingWatch watch(*database_);
  ASSERT_TRUE(database_->begin() && database_->commit());
  EXPECT_EQ(items(), "1");

  watch.failing = 'b';
  EXPECT_THAT(database_->begin(), FailsWith(Code::io));
  EXPECT_FALSE(database_->is_in_transaction());

  watch.failing = 'c';
  ASSERT_TRUE(database_->begin() && put(1));
  EXPECT_THAT(database_->commit(), FailsWith(Code::io));
  EXPECT_EQ(items(), "1");

  watch.failing = 'a';
  ASSERT_TRUE(database_->begin() && put(1));
  EXPECT_THAT(database_->commit(), FailsWith(Code::io));
  EXPECT_EQ(items(), "3") << "that commit stands";
  EXPECT_EQ(database_->rolled_back(), 1U);
  EXPECT_EQ(watch.calls, "bcabbcfbca");
}

}  // namespace
}  // namespace quorate::sql
