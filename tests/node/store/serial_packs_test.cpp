// A node with many serials starts from their packs, and must know the same serials as before.

#include <random>

#include "tests/node/store/test_database.h"
#include "tests/support/watched_files.h"

namespace quorate::store {
namespace {

class SerialPacks : public WithStore {
 protected:
  static constexpr std::uint64_t noon = 1'800'000'000;
  static constexpr std::size_t many = 70'000;

  Serials& serials() { return store_->verdicts().serials(); }
  // One a second. Most last an hour, some a year, and a few for ever.
  Serials::Certificate draw() {
    const std::uint64_t life = random_() % 100, now = noon + all_.size();
    const std::uint64_t end = life == 0 ? UINT64_MAX : now + (life < 10 ? 365 * 86'400 : 3600);
    return all_.emplace_back(Serials::Certificate{
        {static_cast<std::uint8_t>(random_() % roots_)}, random_() | Serials::first_derived, end});
  }
  void issue(std::size_t count) {
    commit([&]() -> Status {
      for (std::size_t done = 0; done < count; ++done) {
        const Serials::Certificate next = draw();
        QUORATE_CHECK(serials().take(next, {1}, all_.size()));
      }
      return Done{};
    });
    EXPECT_EQ(serials().update_packs(), std::nullopt);
  }
  void issue_as_older_release() {
    commit([&]() -> Status {
      const Serials::Certificate next = draw();
      QUORATE_TRY(sql::Query query, database().query("INSERT INTO live VALUES (?1, ?2, ?3, ?4)"));
      query.bind(1, sql::as_time(next.valid_before)).bind(2, all_.size()).bind(3, next.root_id);
      return query.bind(4, next.serial).run();
    });
  }
  void prune_before(std::uint64_t end_s) {
    commit([&]() -> Status {
      QUORATE_CHECK(serials().prune(end_s + Serials::retention_s, all_.size()));
      return Done{};
    });
    pruned_before_ = end_s;
  }
  // Returns whether it warns.
  bool restart() {
    reopen();
    commit([&] { return serials().load(); });
    return serials().update_packs().has_value();
  }
  std::ptrdiff_t wrong_answers() {
    return std::ranges::count_if(all_, [&](const Serials::Certificate& one) {
      return serials().holder(one.root_id, one.serial).value().has_value() !=
             (one.valid_before >= pruned_before_);
    });
  }
  std::int64_t packed() {
    sql::Query query =
        database().query("SELECT sum(length(entries) / 12 - 1) FROM live_pack").value();
    EXPECT_TRUE(query.step().value());
    return query.integer(0);
  }

  std::uint64_t roots_ = 2;
  std::uint64_t seed_ = 47;
  std::mt19937_64 random_{seed_};
  std::vector<Serials::Certificate> all_;
  std::uint64_t pruned_before_ = 0;
};

TEST_F(SerialPacks, AStartKnowsWhatWasTakenAndForgetsWhatWasPruned) {
  issue(many + 10'000);
  EXPECT_LT(count("live_new"), 4093);
  issue_as_older_release();
  {
    const Transaction lost = store_->begin().value();
    ASSERT_TRUE(serials().take({{0}, UINT64_MAX, UINT64_MAX}, {1}, std::uint64_t{4093} * 1000));
  }
  prune_before(noon + 30'000);
  restart();
  EXPECT_EQ(wrong_answers(), 0);
  EXPECT_FALSE(serials().holder({0}, UINT64_MAX).value().has_value());

  // The long lives in each pack must not keep the rest of it.
  prune_before(noon + all_.size());
  for (int i = 0; i < 6; ++i) issue(4093);
  EXPECT_LT(packed(), 2 * count("live"));
  restart();
  EXPECT_EQ(wrong_answers(), 0);
}

TEST_F(SerialPacks, DoNotPileUpWithManyBusyRoots) {
  roots_ = 20;
  issue(many);
  for (int round = 0; round < 20; ++round) {
    prune_before(noon + all_.size());
    issue(4093);
  }
  EXPECT_LT(packed(), 2 * count("live"));
}

TEST_F(SerialPacks, ATriggerWithoutItsTableDoesNotStopASmallNode) {
  issue(many);
  prune_before(noon + all_.size());
  commit([&] { return database().run("DROP TABLE live_new"); });
  restart();
  issue(1);
  EXPECT_EQ(wrong_answers(), 0);
}

TEST_F(SerialPacks, AreMadeAnewIfAPartIsMissing) {
  issue(many);
  commit([&] { return database().run("DROP TRIGGER live_added"); });
  issue_as_older_release();
  restart();
  EXPECT_EQ(packed(), count("live"));

  // Only the packs can tell this start about the rows.
  commit([&] { return database().run("UPDATE live SET serial = 0"); });
  restart();
  EXPECT_EQ(wrong_answers(), 0);
}

TEST_F(SerialPacks, AStartDoesWithoutThemWhileTheDiskIsNearlyFull) {
  issue(many);
  commit([&] { return database().run("DROP TABLE live_pack"); });
  testing::WatchedFiles files;
  files.free_bytes = 2'000'000;
  store_.reset();
  store_ = Store::open(folder_ / "node.db", files).value();
  commit([&] { return serials().load(); });
  EXPECT_EQ(serials().update_packs(),
            "the node goes on without its cache of SSH serials: its disk is full");
  issue(1);
  EXPECT_EQ(wrong_answers(), 0);

  EXPECT_FALSE(restart());
  EXPECT_EQ(packed(), count("live"));
}

TEST_F(SerialPacks, AreMadeAnewWithAWarningIfTheyAreDamaged) {
  issue(many);
  for (const char* damage :
       {"UPDATE live_pack SET entries = substr(entries, 2)",
        "UPDATE live_pack SET entries = zeroblob(length(entries)) WHERE rowid = 3"}) {
    commit([&] { return database().run(damage); });
    EXPECT_TRUE(restart()) << damage;
    EXPECT_EQ(wrong_answers(), 0);
    EXPECT_EQ(packed(), count("live"));
  }
  EXPECT_FALSE(restart());
}

}  // namespace
}  // namespace quorate::store
