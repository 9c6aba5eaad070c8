#pragma once

#include <memory>
#include <string>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "platform/sql/database.h"
#include "tests/support/result.h"
#include "tests/support/temporary_folder.h"

namespace quorate::sql {

// The first value of the first row, or the error's message.
inline std::string first_value(Database& database, const char* sql) {
  Result<Query> query = database.query(sql);
  if (!query) return query.error().message;
  const Result<bool> has_row = query->step();
  if (!has_row) return has_row.error().message;
  return *has_row ? query->text(0) : "no row";
}

inline Status put_item(Database& database, std::int64_t number, std::string_view data = "") {
  QUORATE_TRY(Query insert, database.query("INSERT INTO item (number, data) VALUES (?1, ?2)"));
  return insert.bind(1, number).bind(2, bytes_of(data)).run();
}

// A database with the empty tables item (number, data, size) and other (number). Each driver's test
// program has its own SetUp() and open().
class WithDatabase : public ::testing::Test {
 protected:
  void SetUp() override;
  std::unique_ptr<Database> open() const;

  Query query(const char* sql) { return database_->query(sql).value(); }
  std::string value(const char* sql) { return first_value(*database_, sql); }
  std::string items() { return value("SELECT count(*) FROM item"); }
  Status put(std::int64_t number, std::string_view data = "") {
    return put_item(*database_, number, data);
  }

  testing::TemporaryFolder folder_;
  std::unique_ptr<Database> database_;
};

}  // namespace quorate::sql
