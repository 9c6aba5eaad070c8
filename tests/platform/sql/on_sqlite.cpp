#include "platform/sql/sqlite.h"
#include "tests/platform/sql/with_database.h"

namespace quorate::sql {

std::unique_ptr<Database> WithDatabase::open() const {
  return Sqlite::open(folder_ / "test.db").value();
}

void WithDatabase::SetUp() {
  database_ = open();
  ASSERT_TRUE(
      database_->run("CREATE TABLE item (number INT PRIMARY KEY, data BLOB, size INTEGER)"));
  ASSERT_TRUE(database_->run("CREATE TABLE other (number INT PRIMARY KEY)"));
}

}  // namespace quorate::sql
