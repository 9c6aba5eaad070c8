#include <libpq-fe.h>

#include <csignal>
#include <future>

#include "crypto/base/owned.h"
#include "tests/platform/postgres/on_postgres.h"

namespace quorate::sql {
namespace {

using PostgresLock = WithServer;

TEST_F(PostgresLock, BelongsToOneProcessUntilItIsGivenBack) {
  const std::unique_ptr<Database> other = open();
  EXPECT_THAT(server().check_lock(), FailsWith(Code::io));
  ASSERT_TRUE(server().lock(patient) && database_->begin() && put(1) && database_->commit());
  ASSERT_THAT(database_->begin(), IsOk());
  database_->roll_back();
  EXPECT_THAT(other->server()->lock(hasty), FailsWith(Code::busy));
  EXPECT_THAT(other->server()->lock({.wait_ms = 0, .idle_ms = 1000}), FailsWith(Code::busy));
  EXPECT_THAT(server().check_lock(), IsOk());
  server().unlock();
  EXPECT_EQ(other->server()->lock(patient).value().connection, 1U);
}

TEST_F(PostgresLock, TellsWhatIsTrueAfterTheWait) {
  const std::unique_ptr<Database> other = open();
  const Bytes before = other->server()->lock(patient).value().run;
  other->server()->unlock();
  ASSERT_EQ(server().lock(patient).value().run, before);
  auto waiting = std::async(std::launch::async, [&] { return other->server()->lock(patient); });
  EXPECT_TRUE(eventually(
      [&] { return administer("SELECT count(*) FROM pg_locks WHERE NOT granted") == "1"; }));
  EXPECT_TRUE(database_->run("CREATE TABLE head (a bigint)"));
  const std::uint64_t now_ms =
      std::stoull(value("SELECT (extract(epoch FROM clock_timestamp()) * 1000)::bigint"));
  server().unlock();
  const Server::Locked locked = waiting.get().value();
  EXPECT_NE(locked.run, before);
  EXPECT_GE(locked.time_ms, now_ms);
  EXPECT_LT(locked.time_ms, now_ms + 60'000);
  EXPECT_NE(at(shared_server().new_database())->server()->lock(patient).value().run, before);
}

TEST_F(PostgresLock, IsTakenFromASilentHolderWhoThenWritesNothing) {
  for (const bool is_in_transaction : {false, true}) {
    const std::unique_ptr<Database> other = open();
    ASSERT_TRUE(server().lock({.wait_ms = 60'000, .idle_ms = 300}) && database_->begin());
    if (is_in_transaction) (void)items();
    ASSERT_THAT(other->server()->lock(patient), IsOk());
    (void)put(1);
    EXPECT_THAT(database_->commit(), FailsSaying(Code::io, "timeout"));
    EXPECT_THAT(server().check_lock(), FailsWith(Code::io));
    EXPECT_THAT(server().connect(), FailsWith(Code::io)) << "it has not given the lock back";
    EXPECT_THAT(put(1), FailsWith(Code::io));
    server().unlock();
    EXPECT_EQ(first_value(*other, "SELECT count(*) FROM item"), "0");
  }
}

TEST_F(PostgresLock, LeavesAConnectionWithoutItAloneHoweverLongItIsIdle) {
  const char* const limits =
      "SELECT current_setting('idle_session_timeout')"
      " || current_setting('idle_in_transaction_session_timeout')";
  ASSERT_THAT(server().lock(patient), IsOk());
  const std::unique_ptr<Database> other = open();
  ASSERT_THAT(other->server()->lock(hasty), FailsWith(Code::busy));
  EXPECT_EQ(first_value(*other, limits), "00");
  server().unlock();
  EXPECT_EQ(value(limits), "00");
}

TEST_F(PostgresLock, IsTakenFromAHolderThatFrozeInTheMiddleOfAPipeline) {
  const Owned<PGconn, PQfinish> frozen(PQconnectdb(shared_url().c_str()));
  PQclear(PQexec(frozen.get(), "SELECT pg_advisory_lock(1903521650, 1)"));
  const Server::Timeouts short_idle{.wait_ms = 50, .idle_ms = 300};
  ASSERT_THAT(server().lock(hasty), FailsWith(Code::busy));
  ASSERT_EQ(PQenterPipelineMode(frozen.get()), 1);
  ASSERT_EQ(PQsendQueryParams(frozen.get(), "SELECT 1", 0, nullptr, nullptr, nullptr, nullptr, 0),
            1);
  ASSERT_EQ(PQflush(frozen.get()), 0);
  EXPECT_THAT(server().lock(hasty), FailsWith(Code::busy));
  EXPECT_THAT(server().lock(hasty), FailsWith(Code::busy)) << "its time is not up";
  EXPECT_TRUE(eventually([&] { return server().lock(short_idle).has_value(); }));
}

TEST_F(PostgresLock, MakesANewConnectionWhereNoStatementDoes) {
  const Server::Locked first = server().lock(patient).value();
  server().unlock();
  end_session(process());
  EXPECT_THAT(put(1), FailsSaying(Code::io, "was lost"));
  EXPECT_THAT(put(1), FailsSaying(Code::io, "was lost"));
  const Server::Locked second = server().lock(patient).value();
  EXPECT_GT(second.connection, first.connection);
  EXPECT_EQ(second.run, first.run);

  const std::string second_process = process();
  server().unlock();
  end_session(second_process);
  EXPECT_GT(server().lock(patient).value().connection, second.connection);
  EXPECT_THAT(put(1), IsOk());
}

TEST_F(PostgresLock, ChecksTheServersSettingsEachTime) {
  for (const auto& [setting, bad] :
       {std::pair("fsync", "off"), std::pair("full_page_writes", "off"),
        std::pair("synchronous_commit", "off"), std::pair("synchronous_commit", "local"),
        std::pair("synchronous_commit", "remote_write")}) {
    database_ = open();
    shared_server().set(setting, bad);
    const std::string show = std::string("SELECT current_setting('") + setting + "')";
    EXPECT_TRUE(eventually([&, wanted = bad] { return value(show.c_str()) == wanted; }));
    EXPECT_THAT(server().lock(patient),
                FailsSaying(Code::configuration, std::string(setting) + " = " + bad));
    EXPECT_THAT(put(1), FailsWith(Code::io));
    shared_server().set(setting, "on");
  }
  const std::string stricter = shared_url() + "?options=-csynchronous_commit%3Dremote_apply";
  EXPECT_THAT(at(stricter)->server()->lock(patient), IsOk());
}

TEST_F(PostgresLock, TellsANewRunWhereTheTablesWereEmptiedForARestore) {
  ASSERT_THAT(database_->run("CREATE TABLE head (a bigint)"), IsOk());
  const Bytes before = server().lock(patient).value().run;
  ASSERT_THAT(database_->run("TRUNCATE head"), IsOk());
  server().unlock();
  EXPECT_NE(server().lock(patient).value().run, before);
}

TEST_F(PostgresLock, NoticesASettingThatWasWeakenedWhileItWasHeld) {
  ASSERT_THAT(server().lock(patient), IsOk());
  shared_server().set("synchronous_commit", "off");
  EXPECT_TRUE(
      eventually([&] { return value("SELECT current_setting('synchronous_commit')") == "off"; }));
  EXPECT_THAT(server().check_lock(), FailsSaying(Code::io, "synchronous_commit = off"));
  EXPECT_THAT(put(1), FailsWith(Code::io));
  shared_server().set("synchronous_commit", "on");
}

TEST_F(PostgresLock, GivesUpOnAServerThatOnlySendsNotices) {
  database_ = postgres::open({shared_url(), {}, {}, "test", 200}).value();
  ASSERT_THAT(server().connect(), IsOk());
  // A warning every 20 ms, for half a minute.
  EXPECT_THAT(query("SELECT count(*) FROM generate_series(1, 1500) AS n"
                    " WHERE pg_sleep(0.02) IS NULL OR pg_advisory_unlock(n)")
                  .step(),
              FailsSaying(Code::io, "no answer"));
}

TEST_F(PostgresLock, GivesUpOnAFrozenServer) {
  database_ = postgres::open({shared_url(), {}, {}, "test", 200}).value();
  // Both a short message and one that fills the socket's buffers.
  for (const std::size_t size : {std::size_t{1}, std::size_t{32} << 20}) {
    pid_t frozen = 0;
    ASSERT_TRUE(eventually([&] {
      (void)server().connect();
      return (frozen = static_cast<pid_t>(std::strtol(process().c_str(), nullptr, 10))) > 0;
    }));
    ASSERT_EQ(::kill(frozen, SIGSTOP), 0);
    const Result<bool> answer = query("SELECT length(?1)").bind(1, std::string(size, 'a')).step();
    ::kill(frozen, SIGCONT);
    EXPECT_THAT(answer, FailsSaying(Code::io, "no answer"));
  }
}

}  // namespace
}  // namespace quorate::sql
