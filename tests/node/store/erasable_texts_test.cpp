// What stands behind salted hashes: read in order, found by its request, and erased.

#include "node/store/store.h"
#include "proto/ledger/record.h"
#include "tests/node/store/test_database.h"

namespace quorate::store {
namespace {

class TextRows : public WithStore {
 protected:
  Texts texts() { return store_->texts(); }
  Status keep_statement(std::uint64_t leaf, const Hash& request_id, std::uint8_t statement) {
    const ErasableText text{request_id, {}, {statement}};
    return texts().keep(leaf, {&text, 1});
  }
};

TEST_F(TextRows, ARangeOfManyPagesIsReadAndErasedWhole) {
  constexpr std::uint64_t end = 3 * Pages::max_row_count;
  commit([&]() -> Status {
    for (std::uint64_t leaf = 0; leaf < end; leaf += 2)
      QUORATE_CHECK(keep_statement(leaf, {1}, static_cast<std::uint8_t>(leaf)));
    return Done{};
  });
  {
    Texts::Range rows = texts().range(1).value();
    for (std::uint64_t leaf = 1; leaf < end + 2; ++leaf) {
      const std::vector<Text> found = decode_texts(rows.of(leaf).value()).value();
      ASSERT_EQ(found.size(), leaf % 2 == 0 && leaf < end ? 1u : 0u) << leaf;
      for (const Text& text : found) ASSERT_EQ(text.text, Bytes{static_cast<std::uint8_t>(leaf)});
    }
  }
  EXPECT_EQ(texts().erase(1, end - 2).value(), end / 2 - 2);
  EXPECT_EQ(count("text"), 2);
}

TEST_F(TextRows, AStatementIsFoundInEveryRunAndAmongTheLeavesAfterThem) {
  constexpr std::uint64_t run = Texts::leaves_of_run;
  Hash begins_alike{1};
  begins_alike.back() = 1;
  commit([&]() -> Status {
    QUORATE_CHECK(keep_statement(5, {1}, 10));
    QUORATE_CHECK(keep_statement(6, {2}, 19));
    QUORATE_CHECK(keep_statement(2 * run, begins_alike, 11));
    QUORATE_CHECK(keep_statement(2 * run + 1, {2}, 20));
    QUORATE_CHECK(keep_statement(3 * run, {3}, 30));
    QUORATE_TRY(const auto found, texts().statements_in(0, 3 * run));
    QUORATE_CHECK(texts().put_found(found));
    QUORATE_CHECK(texts().put_found(found));
    return texts().set_mark(Texts::Mark::found, 3 * run);
  });
  EXPECT_EQ(texts().statement({1}).value(), Bytes{10});
  EXPECT_EQ(texts().statement({2}).value(), Bytes{20});
  EXPECT_EQ(store_->releases().find_statement({3}).value().value().statement, Bytes{30});
  EXPECT_EQ(texts().statement({4}).value(), std::nullopt);

  ASSERT_TRUE(texts().erase(0, 7));
  for (const std::int64_t left : {3, 2}) {
    EXPECT_TRUE(texts().has_idle_found().value());
    commit([&] { return texts().drop_idle_found(1); });
    EXPECT_EQ(count("found"), left);
  }
  EXPECT_FALSE(texts().has_idle_found().value());
  commit([&] { return texts().drop_idle_found(9); });
  EXPECT_EQ(count("found"), 2);
}

TEST_F(TextRows, PeopleThatComeBackAreInForceAgain) {
  const ErasableText first{{1}, {1}, {1}};
  const ErasableText second{{2}, {2}, {2}};
  commit([&]() -> Status {
    QUORATE_CHECK(texts().keep_shared(Texts::Shared::people, {&first, 1}, 1));
    QUORATE_CHECK(texts().keep_shared(Texts::Shared::people, {&second, 1}, 5));
    return texts().keep_shared(Texts::Shared::people, {&first, 1}, 9);
  });
  EXPECT_EQ(texts().people_in_force().value().at(0).salted_hash, first.salted_hash);
  const auto shared = texts().shared().value();
  EXPECT_EQ(shared.at(0).until, std::nullopt);
  EXPECT_EQ(shared.at(1).until, 9u);
  EXPECT_EQ(texts().find(second.salted_hash).value().value().text, second.text);
}

TEST_F(TextRows, ThoseOfOlderLayoutsAreFoundAndErased) {
  for (std::uint8_t i = 1; i <= 4; ++i) {
    sql::Query query = database().query("INSERT INTO veiled VALUES (?1, ?2, ?3)").value();
    const ByteArray<16> salt{static_cast<std::uint8_t>(i - 1)};
    ASSERT_TRUE(query.bind(1, Hash{i}).bind(2, salt).bind(3, Bytes{i}).run());
  }
  EXPECT_EQ(store_->releases().find_statement({1}).value().value().statement, Bytes{1});
  EXPECT_FALSE(store_->releases().find_statement({2}).value().has_value()) << "it has a salt";
  EXPECT_TRUE(texts().erase_old_text({1}).value());
  EXPECT_FALSE(texts().erase_old_text({1}).value());
  commit([&] { return texts().erase_any_old_text(2); });
  EXPECT_EQ(count("veiled"), 1);
}

TEST_F(TextRows, AKeptStatementIsErasedOnce) {
  commit([&] { return store_->releases().put_statement({1}, {{2}, {3}}); });
  EXPECT_EQ(store_->releases().find_statement({1}).value().value().first, Bytes{3});
  EXPECT_TRUE(store_->releases().erase_statement({1}).value());
  EXPECT_FALSE(store_->releases().erase_statement({1}).value());
}

TEST_F(TextRows, TheNewestVerdictsAreFoundBehindManyOtherLeaves) {
  ledger::Verdict verdict{};
  verdict.kind = 1;
  verdict.document = {1};
  verdict.decision = ledger::Decision::approve;
  std::vector<Bytes> records;
  commit([&]() -> Status {
    QUORATE_TRY(sql::Query put,
                database().query("INSERT INTO leaf (number, data) VALUES (?1, ?2)"));
    for (std::int64_t number = 0; number < 600; ++number, put.reset()) {
      Bytes leaf;
      if (number % 200 == 0) {
        ++verdict.not_after;
        ledger::Record stands{};
        stands.body = verdict;
        leaf = ledger::leaf({}, records.emplace_back(ledger::encode(stands)));
      }
      QUORATE_CHECK(put.bind(1, number).bind(2, leaf).run());
    }
    return Done{};
  });
  EXPECT_EQ(newest_verdicts(*store_, 9).value(), records);
  EXPECT_EQ(newest_verdicts(*store_, 2).value(), (std::vector{records[1], records[2]}));
}

}  // namespace
}  // namespace quorate::store
