// The rows that verdicts leave: found while they are needed, and gone when they are over.

#include <gtest/gtest.h>

#include "node/store/store.h"
#include "tests/support/temporary_folder.h"

namespace quorate::store {
namespace {

class VerdictRows : public ::testing::Test {
 protected:
  static constexpr std::uint64_t noon = 1'800'000'000;
  static constexpr std::uint64_t derived = 0xffff'ffff'ffff'fffe;  // above SQLite's integers
  static constexpr std::uint64_t for_ever = UINT64_MAX;

  void reopen() {
    store_.reset();
    store_ = Store::open(folder_ / "node.db").value();
  }
  Verdicts& rows() { return store_->verdicts(); }
  void commit(const std::function<Status()>& work) {
    Transaction transaction = store_->begin().value();
    ASSERT_TRUE(work().has_value());
    ASSERT_TRUE(transaction.commit().has_value());
  }
  Status take(std::uint64_t serial, std::uint64_t valid_before, std::uint64_t leaf) {
    return rows().serials().take({root_, serial, valid_before}, {1}, leaf);
  }
  bool is_taken(std::uint64_t serial) {
    return rows().serials().holder(root_, serial).value().has_value();
  }
  // How many slices it took.
  int prune(std::uint64_t horizon_s, std::size_t most_rows = 1000) {
    for (int slices = 1;; ++slices) {
      Transaction transaction = store_->begin().value();
      const bool has_more = rows().prune(horizon_s, most_rows).value();
      EXPECT_TRUE(transaction.commit().has_value());
      if (!has_more) return slices;
    }
  }
  std::int64_t count(const std::string& table) {
    Query query = store_->database().query(("SELECT count(*) FROM " + table).c_str()).value();
    EXPECT_TRUE(query.step().value());
    return query.integer(0);
  }

  testing::TemporaryFolder folder_;
  std::unique_ptr<Store> store_ = Store::open(folder_ / "node.db").value();
  ByteArray<32> root_{1};
};

TEST_F(VerdictRows, CommitmentIsSpentOnceEvenAfterARestartAndIsKeptForADay) {
  commit([&] { return rows().spend(noon, {1, 2, 3}); });
  reopen();
  prune(noon + Verdicts::kept_s);
  const Status again = rows().spend(noon, {1, 2, 3});
  ASSERT_FALSE(again.has_value());
  EXPECT_EQ(again.error().code, Code::nonce_spent);
  prune(noon + Verdicts::kept_s + 1);
  EXPECT_EQ(count("spent_nonce"), 0);
}

TEST_F(VerdictRows, AnswersAreFoundByTheirRequestUntilADayAfterItsEnd) {
  commit([&]() -> Status {
    QUORATE_CHECK(rows().put(noon + 1, {1}, 5, {}));
    QUORATE_CHECK(rows().put(noon, {2}, 6, {}));
    QUORATE_CHECK(rows().put(noon, {1}, 7, {}));
    return rows().put(noon, {1}, 9, {});
  });
  prune(noon + Verdicts::kept_s);
  EXPECT_EQ(rows().leaves_of(noon, {1}).value(), (std::vector<std::uint64_t>{7, 9}));
  EXPECT_EQ(prune(noon + Verdicts::kept_s + 1, 3), 4);
  EXPECT_EQ(count("asked"), 1);
  EXPECT_EQ(count("answer"), 1);
  EXPECT_TRUE(rows().answer(5).has_value());
  EXPECT_EQ(rows().highest_leaf().value().value(), 9u) << "a pruned leaf still counts";
}

TEST_F(VerdictRows, PruningEmptiesTheTablesOfOlderLayouts) {
  for (const char* sql :
       {"INSERT INTO spent VALUES (x'01'), (x'02'), (x'03'), (x'04')",
        "INSERT INTO listed SELECT hiding, x'', x'' FROM spent",
        "INSERT INTO verdict SELECT NULL, hiding, '', 1, 0, x'', 0, x'', x'', x'', x'',"
        " CAST(hex(hiding) AS INTEGER), x'', 0, x'' FROM spent"}) {
    ASSERT_TRUE(store_->database().run(sql));
  }
  EXPECT_GT(prune(noon, 3), 3);
  EXPECT_EQ(count("spent") + count("listed") + count("verdict"), 0);
  EXPECT_EQ(rows().highest_leaf().value().value(), 4u);
}

TEST_F(VerdictRows, ADerivedSerialIsTakenUntilEightDaysAfterItsEndAndAChosenOneForEver) {
  commit([&]() -> Status {
    QUORATE_CHECK(take(derived, noon, 1));
    QUORATE_CHECK(take(derived - 256, for_ever, 2));
    return take(7, noon, 3);
  });
  reopen();
  prune(noon + Serials::kept_s);
  EXPECT_TRUE(is_taken(derived));
  EXPECT_FALSE(is_taken(derived - 1));
  EXPECT_FALSE(rows().serials().holder({2}, derived).value().has_value());
  prune(noon + Serials::kept_s + 1);
  EXPECT_FALSE(is_taken(derived));
  EXPECT_TRUE(is_taken(derived - 256));
  commit([&] { return rows().serials().take({root_, 7, noon}, {2}, 4); });
  EXPECT_EQ(rows().serials().holder(root_, 7).value().value().request_id.value(), Hash{1});
}

TEST_F(VerdictRows, WhatARollBackUndidIsUndoneInMemory) {
  commit([&] { return take(derived, noon, 1); });
  {
    const Transaction lost = store_->begin().value();
    ASSERT_TRUE(rows().prune(2 * noon, 1000).has_value());
    ASSERT_TRUE(take(derived - 1, for_ever, 2));
    EXPECT_FALSE(is_taken(derived));
    EXPECT_TRUE(is_taken(derived - 1));
  }
  EXPECT_TRUE(is_taken(derived));
  EXPECT_FALSE(is_taken(derived - 1));
}

TEST_F(VerdictRows, SerialsBeyondTheRoomInMemoryAreKeptOnDisk) {
  Serials small(store_->database(), 1);
  commit([&]() -> Status {
    QUORATE_CHECK(small.take({root_, derived, noon}, {1}, 1));
    return small.take({root_, derived - 1, noon}, {2}, 2);
  });
  EXPECT_EQ(count("live"), 1);
  EXPECT_TRUE(small.holder(root_, derived - 1).value().has_value());
  EXPECT_TRUE(is_taken(derived - 1)) << "by one that has read it all anew";
}

}  // namespace
}  // namespace quorate::store
