#pragma once

#include <string>

#include "platform/postgres/postgres.h"
#include "platform/sql/database.h"
#include "tests/platform/sql/with_database.h"
#include "tests/support/eventually.h"
#include "tests/support/postgres_server.h"

namespace quorate::sql {

using test::eventually;

// One for all tests of the program, with one database. Each leaves its settings as it found them.
test::PostgresServer& shared_server();
const std::string& shared_url();

class WithServer : public WithDatabase {
 protected:
  static constexpr Server::Timeouts patient{.wait_ms = 60'000, .idle_ms = 60'000};
  static constexpr Server::Timeouts hasty{.wait_ms = 20, .idle_ms = 60'000};

  Server& server() { return *database_->server(); }
  static std::string administer(const std::string& sql) { return shared_server().administer(sql); }
  // Not connected yet.
  std::unique_ptr<Database> at(const std::string& url,
                               const std::filesystem::path& password_file = {}) const {
    return postgres::open({url, password_file, folder_.path(), "test"}).value();
  }
  // Returns once it has ended.
  static void end_session(const std::string& process) {
    ASSERT_EQ(administer("SELECT pg_terminate_backend(" + process + ", 60000)"), "t");
  }
  std::string process() { return value("SELECT pg_backend_pid()"); }
};

MATCHER_P2(FailsSaying, code, words, "") {
  return !arg.has_value() && arg.error().code == code &&
         arg.error().message.find(words) != std::string::npos;
}

}  // namespace quorate::sql
