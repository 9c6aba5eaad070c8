#include "platform/postgres/postgres.h"
#include "tests/node/ledger/two_replicas.h"
#include "tests/support/postgres_server.h"

namespace quorate::testing {

std::unique_ptr<store::Store> new_store_to_share(const std::filesystem::path& folder) {
  static test::PostgresServer server;
  std::unique_ptr<sql::Database> database =
      postgres::open({server.new_database(), {}, folder, "ledger-test"}).value();
  const Status connected = database->server()->connect();
  EXPECT_TRUE(connected.has_value()) << connected.error().message;
  return store::Store::create(std::move(database)).value();
}

}  // namespace quorate::testing
