// The rows that verdicts leave: found while they are needed, and gone when they are over.

#include "proto/ledger/record.h"
#include "tests/node/store/test_database.h"

namespace quorate::store {
namespace {

class VerdictRows : public WithStore {
 protected:
  static constexpr std::uint64_t noon = 1'800'000'000;
  static constexpr std::uint64_t derived = 0xffff'ffff'ffff'fffe;  // above SQLite's integers
  static constexpr std::uint64_t for_ever = UINT64_MAX;

  Verdicts& rows() { return store_->verdicts(); }
  Status take(std::uint64_t serial, std::uint64_t valid_before, std::uint64_t leaf) {
    return rows().serials().take({root_, serial, valid_before}, {1}, leaf);
  }
  bool is_taken(std::uint64_t serial) {
    return rows().serials().holder(root_, serial).value().has_value();
  }
  // How many slices it took.
  int prune(std::uint64_t horizon_s, std::size_t max_row_count = 1000) {
    for (int slices = 1;; ++slices) {
      Transaction transaction = store_->begin().value();
      const bool has_more = rows().prune(horizon_s, max_row_count).value();
      EXPECT_TRUE(transaction.commit().has_value());
      if (!has_more) return slices;
    }
  }

  ByteArray<32> root_{1};
};

TEST_F(VerdictRows, CommitmentIsSpentOnceEvenAfterARestartAndIsKeptForADay) {
  commit([&] { return rows().spend(noon, {1, 2, 3}); });
  reopen();
  prune(noon + Verdicts::retention_s);
  const Status again = rows().spend(noon, {1, 2, 3});
  ASSERT_FALSE(again.has_value());
  EXPECT_EQ(again.error().code, Code::nonce_spent);
  prune(noon + Verdicts::retention_s + 1);
  EXPECT_EQ(count("spent_nonce"), 0);
}

TEST_F(VerdictRows, AnswersAreFoundByTheirRequestUntilADayAfterItsEnd) {
  commit([&]() -> Status {
    QUORATE_CHECK(rows().put(noon + 1, {1}, 5, {}));
    QUORATE_CHECK(rows().put(noon, {2}, 6, {}));
    QUORATE_CHECK(rows().put(noon, {1}, 7, {}));
    return rows().put(noon, {1}, 9, {});
  });
  prune(noon + Verdicts::retention_s);
  EXPECT_EQ(rows().leaves_of(noon, {1}).value(), (std::vector<std::uint64_t>{7, 9}));
  EXPECT_EQ(prune(noon + Verdicts::retention_s + 1, 3), 4);
  EXPECT_EQ(count("asked"), 1);
  EXPECT_EQ(count("answer"), 1);
  EXPECT_TRUE(rows().answer(5).has_value());
  EXPECT_EQ(rows().highest_leaf().value().value(), 9u) << "a pruned leaf still counts";
}

TEST_F(VerdictRows, PruningStopsWhenTheHorizonIsSetBackAndRepeatsWhatWasRolledBack) {
  commit([&]() -> Status {
    for (std::uint8_t leaf = 1; leaf <= 9; ++leaf)
      QUORATE_CHECK(rows().put(noon + leaf, {leaf}, leaf, {}));
    return Done{};
  });
  {
    const Transaction lost = store_->begin().value();
    ASSERT_TRUE(rows().prune(2 * noon, 6).value());
  }
  prune(noon + Verdicts::retention_s + 6, 6);
  EXPECT_EQ(count("asked"), 4);
  EXPECT_EQ(count("answer"), 4);
  EXPECT_TRUE(rows().answer(6).has_value());
}

TEST_F(VerdictRows, CommitmentsArePrunedInSlicesAndNoneOfTheFirstSecondThatIsKept) {
  commit([&]() -> Status {
    for (std::uint8_t i = 0; i < 10; ++i) QUORATE_CHECK(rows().spend(noon + i / 5, {i}));
    return Done{};
  });
  EXPECT_EQ(prune(noon + Verdicts::retention_s + 1, 6), 3);
  EXPECT_EQ(count("spent_nonce"), 5);
}

TEST_F(VerdictRows, PruningEmptiesTheTablesOfOlderLayouts) {
  for (const char* sql :
       {"INSERT INTO spent (hiding) VALUES (?1)",
        "INSERT INTO listed (request_id, evidence, vouched) VALUES (?1, ?1, ?1)"}) {
    for (std::uint8_t i = 1; i <= 4; ++i)
      ASSERT_TRUE(database().query(sql).value().bind(1, Bytes{i}).run());
  }
  for (std::int64_t leaf = 1; leaf <= 4; ++leaf) {
    sql::Query query =
        database()
            .query(
                "INSERT INTO verdict VALUES (?1, ?2, ?3, 1, 0, ?2, 0, ?2, ?2, ?2, ?2, "
                "?1, ?2, 0, ?2)")
            .value();
    ASSERT_TRUE(query.bind(1, leaf).bind(2, Bytes{1}).bind(3, std::string("alice")).run());
  }
  ASSERT_TRUE(rows().prune(noon, 3));
  EXPECT_EQ(count("spent"), 1) << "a slice is no larger than it may be";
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
  prune(noon + Serials::retention_s);
  EXPECT_TRUE(is_taken(derived));
  EXPECT_FALSE(is_taken(derived - 1));
  EXPECT_FALSE(rows().serials().holder({2}, derived).value().has_value());
  prune(noon + Serials::retention_s + 1);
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
  if (database().server() != nullptr) GTEST_SKIP() << "a server keeps none in memory";
  Serials small(store_->database(), 1);
  commit([&]() -> Status {
    QUORATE_CHECK(small.take({root_, derived, noon}, {1}, 1));
    return small.take({root_, derived - 1, noon}, {2}, 2);
  });
  EXPECT_EQ(count("live"), 1);
  EXPECT_TRUE(small.holder(root_, derived - 1).value().has_value());
  EXPECT_TRUE(is_taken(derived - 1)) << "by one that has read it all anew";
}

TEST_F(VerdictRows, KeysThatWereReadAheadShowWhatIsStoredAndWhatTheBatchHasWritten) {
  commit([&]() -> Status {
    QUORATE_CHECK(rows().put(for_ever, {0xff}, 2, {}));
    QUORATE_CHECK(rows().put(for_ever, {0xff}, 1, {}));
    QUORATE_CHECK(rows().spend(noon, {2}));
    QUORATE_CHECK(take(derived, noon, 1));
    return take(7, noon, 2);
  });
  const Verdicts::Ahead ahead{
      {{for_ever, {0xff}}, {noon, {0xff}}, {for_ever, {0xff}}},
      {{root_, derived}, {root_, derived - 1}, {root_, 7}, {root_, 8}, {{0}, 7}},
      {{noon, {1}}, {noon, {2}}, {noon, {3}}}};
  ASSERT_TRUE(rows().read_ahead(ahead));
  EXPECT_EQ(rows().leaves_of(for_ever, {0xff}).value(), (std::vector<std::uint64_t>{1, 2}));
  EXPECT_TRUE(rows().leaves_of(noon, {0xff}).value().empty());
  EXPECT_TRUE(is_taken(derived));
  EXPECT_FALSE(is_taken(derived - 1));
  EXPECT_FALSE(is_taken(8));
  EXPECT_FALSE(rows().serials().holder({0}, 7).value().has_value());
  commit([&]() -> Status {
    EXPECT_EQ(rows().spend(noon, {2}).error().code, Code::nonce_spent);
    QUORATE_CHECK(rows().spend(noon, {1}));
    EXPECT_EQ(rows().spend(noon, {1}).error().code, Code::nonce_spent);
    QUORATE_CHECK(rows().put(noon, {0xff}, 3, {}));
    QUORATE_CHECK(take(derived - 1, noon, 3));
    QUORATE_CHECK(take(derived - 1, noon, 4));
    QUORATE_CHECK(rows().serials().take({root_, 7, noon}, {2}, 5));
    QUORATE_CHECK(take(8, noon, 6));
    EXPECT_EQ(rows().leaves_of(noon, {0xff}).value(), std::vector<std::uint64_t>{3});
    EXPECT_TRUE(is_taken(derived - 1) && is_taken(8));
    EXPECT_EQ(rows().serials().holder(root_, 7).value().value().request_id, Hash{1});
    return Done{};
  });
  EXPECT_EQ(count("spent_nonce"), 2);
  EXPECT_EQ(count("live"), 2);
}

TEST_F(VerdictRows, WhatWasReadAheadDoesNotOutlastARollBackOrPruning) {
  const Verdicts::Ahead ahead{{{noon, {1}}}, {{root_, derived}}, {{noon, {1}}}};
  const auto write = [&]() -> Status {
    QUORATE_CHECK(rows().read_ahead(ahead));
    QUORATE_CHECK(rows().spend(noon, {1}));
    QUORATE_CHECK(rows().put(noon, {1}, 1, {}));
    return take(derived, noon, 1);
  };
  {
    const Transaction lost = store_->begin().value();
    ASSERT_TRUE(write());
  }
  EXPECT_TRUE(rows().leaves_of(noon, {1}).value().empty());
  EXPECT_FALSE(is_taken(derived));
  commit(write);
  prune(2 * noon);
  EXPECT_TRUE(rows().leaves_of(noon, {1}).value().empty());
  EXPECT_FALSE(is_taken(derived));
}

TEST_F(VerdictRows, TheCheckOfAllAnswersFindsOneThatItsRequestDoesNotLeadTo) {
  static constexpr std::uint64_t size = Pages::max_row_count + 70;
  const auto record_of = [](std::uint64_t leaf) -> Result<Bytes> {
    ledger::Verdict verdict{};
    verdict.kind = 1;
    verdict.document = {1};
    verdict.decision = ledger::Decision::approve;
    verdict.not_after = noon + leaf;
    ledger::Record stands{};
    stands.body = verdict;
    return ledger::encode(stands);
  };
  commit([&]() -> Status {
    for (std::uint64_t leaf = 0; leaf < size; ++leaf)
      QUORATE_CHECK(rows().put(noon + leaf, {}, leaf, {}));
    return Done{};
  });
  const Status sound = rows().check_all(size, record_of);
  ASSERT_TRUE(sound) << sound.error().message;
  EXPECT_EQ(rows().check_all(size - 1, record_of).error().code, Code::ledger_rewritten);
  for (const std::int64_t leaf : {std::int64_t{size - 1}, std::int64_t{3}}) {
    ASSERT_TRUE(database().query("DELETE FROM asked WHERE leaf = ?1").value().bind(1, leaf).run());
    const Status checked = rows().check_all(size, record_of);
    ASSERT_FALSE(checked);
    EXPECT_NE(checked.error().message.find("leaf " + std::to_string(leaf) + " "),
              std::string::npos);
  }
}

TEST_F(VerdictRows, AnAnswerIsRenewedAndErasedByItsLeaf) {
  AnswerRow row;
  row.person = "alice";
  commit([&]() -> Status {
    QUORATE_CHECK(rows().put(noon, {1}, 5, {}));
    return rows().renew(5, row);
  });
  EXPECT_EQ(rows().answer(5).value().person, "alice");
  for (std::uint64_t leaf = 3; leaf < 8; ++leaf)
    EXPECT_EQ(rows().erase_of_leaf(leaf).value(), leaf == 5 ? 1u : 0u) << leaf;
  EXPECT_EQ(rows().erase_of_leaf(5).value(), 0u);
  commit([&] { return rows().put(noon, {2}, 9, {}); });
  EXPECT_EQ(rows().erase_of_leaf(9).value(), 1u) << "one that came after the others were erased";
}

}  // namespace
}  // namespace quorate::store
