// The simulated server loses and keeps commits as PostgreSQL does. If it were kinder, runs would
// prove nothing.

#include "sim/scenarios/replicas/connection.h"

#include <gtest/gtest.h>

#include "node/store/store.h"
#include "sim/world/setting.h"

namespace quorate::sim::replicated {
namespace {

class SimulatedServer : public ::testing::Test {
 protected:
  static Copy empty_node() {
    begin_run(1);
    Disk first("first", 1);
    store::Store::open(database_file, first).value();
    return {first.snapshot()};
  }
  Wiring wiring() {
    return {disk, [this]() -> Instance& { return *server; }, [] { return std::uint64_t{1}; },
            [this](Point point) {
              if (point == cut_at) one.cut();
            }};
  }
  static Status add_row(Connection& database) {
    QUORATE_CHECK(database.begin());
    QUORATE_CHECK(database.run("INSERT INTO fact (name, value) VALUES ('row', x'01')"));
    return database.commit();
  }
  static bool has_row(Connection& database) {
    database.connect().value();
    return database.query("SELECT 1 FROM fact WHERE name = 'row'").value().step().value();
  }
  void promote_standby() {
    server = std::make_unique<Instance>(1, "second", server->standby(), oracle);
  }

  static constexpr sql::Server::Timeouts patience{.wait_ms = 1, .idle_ms = 1};
  ed25519::Point key = key_of(1, "alpha").public_key();
  std::string broken;
  Oracle oracle{audit::Node{"alpha", "sim/alpha", key, key},
                [this](const std::string& property, const std::string&) { broken += property; }};
  std::unique_ptr<Instance> server = std::make_unique<Instance>(1, "server", empty_node(), oracle);
  Disk disk{"replica", 1};
  std::optional<Point> cut_at;
  Connection one{wiring()};
  Connection other{wiring()};
};

TEST_F(SimulatedServer, GivesTheLockToOneConnectionUntilThatEnds) {
  ASSERT_TRUE(one.lock(patience));
  EXPECT_EQ(other.lock(patience).error().code, Code::busy);
  one.cut();
  EXPECT_TRUE(other.lock(patience));
  EXPECT_FALSE(one.check_lock());
}

TEST_F(SimulatedServer, LosesATransactionWhoseConnectionEndsBeforeTheCommit) {
  ASSERT_TRUE(one.lock(patience));
  cut_at = Point::commit;
  EXPECT_FALSE(add_row(one));
  EXPECT_FALSE(has_row(other));
}

TEST_F(SimulatedServer, KeepsACommitWhoseAnswerIsLost) {
  ASSERT_TRUE(one.lock(patience));
  cut_at = Point::committed;
  EXPECT_FALSE(add_row(one));
  EXPECT_TRUE(has_row(other));
}

TEST_F(SimulatedServer, ShowsACommitWhoseWaitWasCancelledUntilAFailover) {
  const Bytes run = one.lock(patience).value().run;
  server->lose_standby();
  EXPECT_FALSE(add_row(one));
  EXPECT_TRUE(has_row(other));
  promote_standby();
  EXPECT_FALSE(has_row(other));
  EXPECT_NE(one.lock(patience).value().run, run);
}

TEST_F(SimulatedServer, BringsItsStandbyUpToDateWithTheNextCommit) {
  ASSERT_TRUE(one.lock(patience));
  server->lose_standby();
  EXPECT_FALSE(add_row(one));
  server->regain_standby();
  ASSERT_TRUE(one.begin());
  ASSERT_TRUE(one.commit());
  promote_standby();
  EXPECT_TRUE(has_row(other));
}

TEST_F(SimulatedServer, NamesOnlyTheTablesInWhichARowHasChanged) {
  ASSERT_TRUE(one.lock(patience));
  ASSERT_TRUE(one.begin());
  ASSERT_TRUE(one.run("DELETE FROM leaf"));
  ASSERT_TRUE(one.run("INSERT INTO fact (name, value) VALUES ('row', x'01')"));
  EXPECT_EQ(one.changed_tables().value(), std::set<std::string>{"fact"});
  one.roll_back();
}

TEST_F(SimulatedServer, TellsTheOracleOfAWriteWithoutTheLock) {
  ASSERT_TRUE(one.connect());
  EXPECT_FALSE(add_row(one));
  EXPECT_EQ(broken, "P24");
}

}  // namespace
}  // namespace quorate::sim::replicated
