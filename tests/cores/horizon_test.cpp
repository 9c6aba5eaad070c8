// What a node forgets as time passes, and what wrong clocks can't make it forget or believe.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fstream>
#include <sstream>

#include "tests/cores/quorum_fixture.h"
#include "tests/support/planted.h"

namespace quorate::testing {
namespace {

class Horizon : public ::testing::Test {
 protected:
  static constexpr std::uint64_t minute = 60'000;
  static constexpr std::uint64_t hour = 60 * minute;
  static constexpr std::uint64_t day = 24 * hour;
  static constexpr std::uint64_t first_start = begin_of_time_s * 1000;

  void SetUp() override {
    root_ = world_.create_root("ssh-users", "ssh-user-ca");
    ASSERT_TRUE(root_.has_value());
  }

  Host& alpha() { return *world_.hosts[0]; }
  // The request is over in an hour, the certificate in eight.
  bool signs() {
    const Bytes request =
        world_.request_for(world_.certificate_statement(*root_), world_.requester);
    return std::holds_alternative<node::PartialAnswer>(world_.sign_with(0, *root_, request));
  }
  node::Now with_clock_at(std::uint64_t wall_ms) const {
    node::Now now = world_.now();
    now.clocks.wall_minus_boot_ms = static_cast<std::int64_t>(wall_ms - now.wall_ms);
    now.wall_ms = wall_ms;
    return now;
  }
  void maintain(const node::Now& now) {
    for (int slices = 0; alpha().core().maintain(now); ++slices) ASSERT_LT(slices, 100);
  }
  void pass(std::uint64_t time, std::uint64_t step = hour, std::uint64_t clock_ahead = 0) {
    for (std::uint64_t passed = 0; passed < time; passed += step) {
      world_.clock_ms += step;
      maintain(with_clock_at(world_.clock_ms + clock_ahead));
    }
  }
  // The stop's record has the wrong time too.
  Status restart_with_clock_at(std::uint64_t wall_ms) {
    QUORATE_CHECK(alpha().core().stop(with_clock_at(wall_ms)));
    alpha().crash();
    return alpha().start(with_clock_at(wall_ms));
  }

  std::uint64_t horizon() { return alpha().core().storage().horizon_ms; }
  std::int64_t number_from(const std::string& sql) {
    sql::Query query = alpha().store().database().query(sql.c_str()).value();
    EXPECT_TRUE(query.step().value());
    return query.integer(0);
  }
  std::int64_t rows(const std::string& table) {
    return number_from("SELECT count(*) FROM " + table);
  }
  std::vector<std::string> faults(const node::Now& now) {
    std::vector<std::string> codes;
    for (const wire::HealthFault& fault : alpha().core().report_health(now).faults)
      codes.push_back(fault.code.text());
    return codes;
  }

  QuorumFixture world_{2};
  std::optional<ceremony::EpochRecord> root_;
};

TEST_F(Horizon, AnAnswerGoesADayAfterItsRequestAndASerialEightAfterItsCertificate) {
  ASSERT_TRUE(signs());
  pass(day);
  EXPECT_EQ(rows("answer"), 1);
  pass(2 * hour);
  EXPECT_EQ(rows("answer") + rows("asked") + rows("spent_nonce"), 0);
  pass(7 * day);
  EXPECT_EQ(rows("live"), 1);
  pass(7 * hour);
  EXPECT_EQ(rows("live"), 0);
  alpha().crash();
  world_.start(0);
}

TEST_F(Horizon, AClockThatIsAYearAheadMovesItTwiceAsFastAndCostsNoRow) {
  ASSERT_TRUE(signs());
  pass(30 * minute, minute, 365 * day);
  EXPECT_EQ(horizon(), first_start + hour);
  EXPECT_EQ(rows("answer"), 1);
  pass(minute, minute);
  EXPECT_EQ(horizon(), first_start + hour) << "it never goes back";
  EXPECT_TRUE(signs());
}

TEST_F(Horizon, AClockThatIsWrongAtTheEndOfALongPauseGainsAnHour) {
  pass(5 * day, 5 * day, 365 * day);
  EXPECT_EQ(horizon(), world_.clock_ms + hour);
}

TEST_F(Horizon, ARunningNodeRefusesWhileItsClockIsMoreThanADayBehind) {
  pass(3 * day);
  EXPECT_THAT(faults(with_clock_at(world_.clock_ms - day)), ::testing::IsEmpty());
  world_.clock_ms -= day + 1;
  EXPECT_THAT(faults(world_.now()), ::testing::ElementsAre("clock_behind"));
  EXPECT_FALSE(signs());
  world_.clock_ms += day;
  EXPECT_TRUE(signs());
}

TEST_F(Horizon, OutlivesACrashRightAfterItHasPruned) {
  ASSERT_TRUE(signs());
  pass(25 * hour);
  pass(minute, minute);
  ASSERT_EQ(rows("answer"), 0);
  alpha().crash();
  // In the last second of the request.
  const Status started = alpha().start(with_clock_at(first_start + hour - 1000));
  ASSERT_FALSE(started.has_value());
  EXPECT_EQ(started.error().code, Code::clock_behind);
}

TEST_F(Horizon, OnlyTheOperatorsWordLowersItAndIsWarnedOf) {
  pass(3 * day);
  const Status started = restart_with_clock_at(first_start);
  ASSERT_FALSE(started.has_value());
  EXPECT_EQ(started.error().code, Code::clock_behind);
  EXPECT_THAT(started.error().message, ::testing::HasSubstr("--accept-clock"));

  ASSERT_TRUE(
      alpha().start(with_clock_at(first_start), node::ClockConfirmation::given).has_value());
  EXPECT_THAT(alpha().core().take_alarms(),
              ::testing::ElementsAre(::testing::HasSubstr("charged again")));
  alpha().crash();
  ASSERT_TRUE(alpha().start(with_clock_at(first_start)).has_value());
  EXPECT_EQ(horizon(), first_start);
}

TEST_F(Horizon, ANodeThatWasStoppedForWeeksSignsAtOnceAndCatchesUp) {
  alpha().crash();
  world_.clock_ms += 14 * day;
  world_.start(0);
  EXPECT_EQ(horizon(), first_start);
  EXPECT_THAT(alpha().core().take_alarms(), ::testing::IsEmpty());
  EXPECT_THAT(faults(world_.now()), ::testing::ElementsAre("horizon_behind"));
  EXPECT_TRUE(signs());
  pass(14 * day);
  EXPECT_EQ(horizon(), world_.clock_ms);
  EXPECT_EQ(rows("answer"), 0);
  EXPECT_THAT(faults(world_.now()), ::testing::IsEmpty());
}

TEST_F(Horizon, ARecordThatIsDatedBackDoesNotEraseTheAnswerToALaterRequest) {
  alpha().crash();
  alpha().set_toml("keep_texts = \"1d\"\n" + alpha().toml());
  world_.clock_ms += 14 * day;
  ASSERT_TRUE(alpha().start(world_.now()).has_value());
  ASSERT_TRUE(signs());
  ASSERT_TRUE(alpha().core().stop(with_clock_at(first_start)).has_value());
  alpha().crash();
  ASSERT_TRUE(alpha().start(world_.now()).has_value());
  pass(14 * hour);
  EXPECT_EQ(rows("answer"), 1);
}

TEST_F(Horizon, TheOperatorsWordRaisesItAndIsWarnedOf) {
  alpha().crash();
  world_.clock_ms += 1000 * day;
  ASSERT_TRUE(alpha().start(world_.now(), node::ClockConfirmation::given).has_value());
  EXPECT_THAT(alpha().core().take_alarms(),
              ::testing::ElementsAre(::testing::HasSubstr("forward")));
  alpha().crash();
  world_.start(0);
  EXPECT_EQ(horizon(), world_.clock_ms);
}

TEST_F(Horizon, CountsTheTimeThatTheMachineSleeps) {
  const node::Now before = world_.now();
  maintain({before.wall_ms + 16 * hour, before.clocks});
  EXPECT_EQ(horizon(), first_start + 16 * hour);
}

TEST_F(Horizon, ErasedTextsAreInNoFileOfARunningNode) {
  const std::filesystem::path folder = world_.folder / "alpha";
  const std::string reason = "a text that only this test has";
  const auto files_with_it = [&] {
    return std::ranges::count_if(std::filesystem::directory_iterator(folder),
                                 [&](const auto& file) {
                                   std::ostringstream bytes;
                                   bytes << std::ifstream(file.path(), std::ios::binary).rdbuf();
                                   return bytes.str().find(reason) != std::string::npos;
                                 });
  };
  alpha().crash();
  alpha().set_toml("keep_texts = \"1d\"\n" + alpha().toml());
  std::filesystem::copy_file(folder / "node.db", folder / "node.db.moved-2");
  world_.start(0);
  // As a failed sync leaves it.
  std::ofstream(folder / "node.db") << reason;
  {
    const store::ErasableText text{{}, {}, Bytes(reason.begin(), reason.end())};
    store::Transaction transaction = alpha().store().begin().value();
    ASSERT_TRUE(alpha().store().texts().keep(alpha().records() - 1, {&text, 1}));
    ASSERT_TRUE(transaction.commit());
  }
  ASSERT_EQ(files_with_it(), 2);
  pass(28 * hour);
  EXPECT_EQ(files_with_it(), 0);
}

TEST_F(Horizon, PruningThatFailsIsAWarningUntilItWorks) {
  ASSERT_TRUE(signs());
  sql::Database& database = alpha().store().database();
  ASSERT_TRUE(database.run(
      "CREATE TEMP TRIGGER stuck BEFORE DELETE ON answer BEGIN SELECT RAISE(ABORT, 'stuck'); END"));
  pass(26 * hour);
  EXPECT_THAT(faults(world_.now()), ::testing::ElementsAre("upkeep_failed"));
  EXPECT_TRUE(signs());
  ASSERT_TRUE(database.run("DROP TRIGGER stuck"));
  pass(minute, minute);
  EXPECT_THAT(faults(world_.now()), ::testing::IsEmpty());
}

TEST_F(Horizon, ALargeDatabaseIsAWarningUntilTheArchiveIsOn) {
  const std::filesystem::path file = world_.folder / "alpha" / "node.db";
  alpha().crash();
  // Without the number of pages in its header, SQLite goes by the size of the file. It is sparse.
  std::fstream(file, std::ios::in | std::ios::out | std::ios::binary)
      .seekp(28)
      .write("\0\0\0\0", 4);
  std::filesystem::resize_file(file, std::uintmax_t{10} << 30);
  world_.start(0);
  maintain(world_.now());
  EXPECT_THAT(faults(world_.now()), ::testing::ElementsAre("database_large"));
  ASSERT_TRUE(alpha().reload_all("archive_after = \"30d\"\n" + alpha().toml(), alpha().policy(),
                                 world_.now()));
  EXPECT_THAT(faults(world_.now()), ::testing::IsEmpty());
  // The archive does not take what an older release wrote.
  ASSERT_TRUE(alpha().store().database().run(
      "INSERT INTO veiled (veil, salt, text) VALUES (zeroblob(32), zeroblob(16), x'00')"));
  EXPECT_THAT(faults(world_.now()), ::testing::ElementsAre("database_large"));
}

TEST_F(Horizon, AnIdleNodeWritesOnceAnHour) {
  maintain(world_.now());
  const std::uint64_t before = alpha().store().database().total_changes();
  pass(3 * hour, minute);
  EXPECT_EQ(alpha().store().database().total_changes() - before, 3U);
}

TEST_F(Horizon, AfterSixtyDaysTheWorkingTablesHaveStoppedGrowing) {
  const auto work_for = [&](std::uint64_t days) {
    for (std::uint64_t i = 0; i < days * 6; ++i) {
      ASSERT_TRUE(signs());
      pass(4 * hour, 4 * hour);
    }
  };
  const auto all_rows = [&] {
    return std::vector{rows("asked"), rows("answer"), rows("spent_nonce"), rows("live")};
  };
  const auto pages = [&] {
    return rows("dbstat WHERE name IN ('asked', 'answer', 'spent_nonce', 'live', 'serial')");
  };
  work_for(15);
  const std::vector<std::int64_t> early_rows = all_rows();
  const std::int64_t early_pages = pages();
  EXPECT_THAT(early_rows, ::testing::Each(::testing::Gt(0)));
  work_for(45);
  EXPECT_EQ(all_rows(), early_rows);
  EXPECT_LE(pages(), early_pages + 2) << "the same rows may lie on both sides of a page's end";
}

#if QUORATE_PLANT

TEST_F(Horizon, PlantedPruningByTheClockLosesALivingRequest) {
  const plant::Planted bug(plant::Bug::prunes_by_clock);
  ASSERT_TRUE(signs());
  pass(minute, minute, 365 * day);
  EXPECT_EQ(rows("answer"), 0);
}

TEST_F(Horizon, PlantedForgettingBelievesAClockThatWasSetBack) {
  const plant::Planted bug(plant::Bug::horizon_forgotten);
  pass(3 * day);
  EXPECT_TRUE(restart_with_clock_at(first_start).has_value());
}

#endif

}  // namespace
}  // namespace quorate::testing
