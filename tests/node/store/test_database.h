// A new database for one test. Which driver has it depends on the program: on_sqlite.cpp or
// on_postgres.cpp.

#pragma once

#include <gtest/gtest.h>

#include <functional>
#include <memory>
#include <string>

#include "node/store/store.h"
#include "tests/support/temporary_folder.h"

namespace quorate::store {

class WithStore : public ::testing::Test {
 protected:
  WithStore() { reopen(); }

  // As after a restart.
  void reopen();

  void commit(const std::function<Status()>& work) {
    Transaction transaction = store_->begin().value();
    Status status = work();
    if (status) status = transaction.commit();
    ASSERT_TRUE(status.has_value()) << status.error().message;
  }
  std::int64_t count(const std::string& table) {
    sql::Query query = database().query(("SELECT count(*) FROM " + table).c_str()).value();
    EXPECT_TRUE(query.step().value());
    return query.integer(0);
  }
  sql::Database& database() { return store_->database(); }

  testing::TemporaryFolder folder_;
  std::string url_;  // on PostgreSQL
  std::unique_ptr<Store> store_;
};

}  // namespace quorate::store
