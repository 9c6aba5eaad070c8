// Gives the store's tests a PostgreSQL server, and has those that need one.

#include "node/store/tables.h"
#include "platform/postgres/postgres.h"
#include "platform/sql/database.h"
#include "tests/node/store/test_database.h"
#include "tests/support/postgres_server.h"

namespace quorate::store {
namespace {

std::string url_of_new_database() {
  static test::PostgresServer server;
  return server.new_database();
}

std::unique_ptr<sql::Database> connected(const std::string& url,
                                         const std::filesystem::path& folder) {
  std::unique_ptr<sql::Database> database = postgres::open({url, {}, folder, "store-test"}).value();
  const Status status = database->server()->connect();
  EXPECT_TRUE(status.has_value()) << status.error().message;
  return database;
}

}  // namespace

void WithStore::reopen() {
  store_.reset();
  const bool is_new = url_.empty();
  if (is_new) url_ = url_of_new_database();
  std::unique_ptr<sql::Database> database = connected(url_, folder_.path());
  auto store = is_new ? Store::create(std::move(database)) : Store::open(std::move(database));
  EXPECT_TRUE(store.has_value()) << store.error().message;
  store_ = std::move(store).value();
}

namespace {

class SharedStore : public WithStore {
 protected:
  static constexpr std::uint64_t noon = 1'800'000'000;
  static constexpr std::uint64_t derived = Serials::first_derived;

  std::unique_ptr<sql::Database> connect() { return connected(url_, folder_.path()); }
  void expect_refusal(Code code, const char* words) {
    const auto opened = Store::open(connect());
    ASSERT_FALSE(opened.has_value()) << words;
    EXPECT_EQ(opened.error().code, code);
    EXPECT_NE(opened.error().message.find(words), std::string::npos) << opened.error().message;
  }
  // Another replica approves a request.
  void approve_elsewhere() {
    const std::unique_ptr<Store> other = Store::open(connect()).value();
    Transaction transaction = other->begin().value();
    ASSERT_TRUE(other->verdicts().spend(noon, {1}));
    ASSERT_TRUE(other->verdicts().put(noon, {1}, 1, {}));
    ASSERT_TRUE(other->verdicts().serials().take({{1}, derived, noon}, {1}, 1));
    ASSERT_TRUE(other->buckets().take("a", once_, noon));
    ASSERT_TRUE(transaction.commit());
  }
  // How many of its request, serial and bucket this store sees.
  int seen() {
    return (store_->verdicts().leaves_of(noon, {1}).value().empty() ? 0 : 1) +
           (store_->verdicts().serials().holder({1}, derived).value() ? 1 : 0) +
           (store_->buckets().wait_ms("a", once_, noon).value() > 0 ? 1 : 0);
  }

  const Rate once_{1, 60};
  const Verdicts::Ahead ahead_{{{noon, {1}}}, {{{1}, derived}}, {{noon, {1}}}};
};

TEST_F(SharedStore, AsksTheServerOnceATurnAndSeesInTheNextWhatOthersWrote) {
  ASSERT_TRUE(store_->verdicts().read_ahead(ahead_));
  EXPECT_EQ(seen(), 0);
  approve_elsewhere();
  EXPECT_EQ(seen(), 0);
  store_->forget_transaction();
  EXPECT_EQ(seen(), 3);
  EXPECT_EQ(store_->verdicts().spend(noon, {1}).error().code, Code::nonce_spent);
}

TEST_F(SharedStore, CommitsNoSecondUseOfACommitmentEvenWhereItsMemoryIsWrong) {
  ASSERT_TRUE(store_->verdicts().read_ahead(ahead_));
  approve_elsewhere();
  Transaction transaction = store_->begin().value();
  EXPECT_FALSE(store_->verdicts().spend(noon, {1}) && transaction.commit());
}

TEST_F(SharedStore, RefusesTablesThatWereChangedAndNamesTheWayOut) {
  ASSERT_TRUE(database().run("ALTER TABLE fact ADD later bigint"));
  EXPECT_TRUE(Store::open(connect()));
  ASSERT_TRUE(database().run("ALTER TABLE spent_nonce SET UNLOGGED"));
  expect_refusal(Code::io, "ALTER TABLE spent_nonce SET LOGGED");
  ASSERT_TRUE(database().run("ALTER TABLE segment ALTER level TYPE integer"));
  expect_refusal(Code::io, "level bigint");
  ASSERT_TRUE(database().run("DROP TABLE leaf"));
  expect_refusal(Code::io, "leaf of the database is missing");
  ASSERT_TRUE(database().run("UPDATE layout SET number = 5"));
  expect_refusal(Code::configuration, "newer release");
  commit([&] { return Store::drop_tables(database()); });
  expect_refusal(Code::configuration, "database move");
}

TEST_F(SharedStore, IsMadeWholeOrNotAtAll) {
  EXPECT_EQ(store_->layout_number().value(), Store::newest_layout);
  commit([&] { return store_->put_fact("old", {}); });
  EXPECT_FALSE(Store::create(connect(), [](sql::Database& database) -> Status {
    QUORATE_CHECK(Store::drop_tables(database));
    return database.run("CREATE TABLE root (taken bigint)");
  }));
  EXPECT_EQ(count("fact"), 1);
  EXPECT_TRUE(Store::create(connect(), Store::drop_tables));
  EXPECT_EQ(count("fact"), 0);

  ASSERT_TRUE(database().run("DROP SCHEMA public CASCADE"));
  EXPECT_EQ(Store::create(connect()).error().code, Code::configuration);
}

}  // namespace
}  // namespace quorate::store
