#include "tests/platform/postgres/on_postgres.h"

namespace quorate::sql {

test::PostgresServer& shared_server() {
  static test::PostgresServer server;
  return server;
}

const std::string& shared_url() {
  static const std::string url = shared_server().new_database();
  return url;
}

std::unique_ptr<Database> WithDatabase::open() const {
  std::unique_ptr<Database> database =
      postgres::open({shared_url(), {}, folder_.path(), "test"}).value();
  EXPECT_THAT(database->server()->connect(), IsOk());
  return database;
}

void WithDatabase::SetUp() {
  database_ = open();
  // An earlier test's session may take a moment to end.
  ASSERT_THAT(database_->server()->lock({.wait_ms = 60'000, .idle_ms = 60'000}), IsOk());
  ASSERT_THAT(database_->run("DROP TABLE IF EXISTS item, other, head"), IsOk());
  database_->server()->unlock();
  ASSERT_TRUE(
      database_->run("CREATE TABLE item (number bigint PRIMARY KEY, data bytea, size bigint)"));
  ASSERT_TRUE(database_->run("CREATE TABLE other (number bigint PRIMARY KEY)"));
}

}  // namespace quorate::sql
