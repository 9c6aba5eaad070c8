#include "node/store/tables.h"
#include "tests/node/store/test_database.h"

namespace quorate::store {

void WithStore::reopen() {
  store_.reset();
  store_ = Store::open(folder_ / "node.db").value();
  EXPECT_TRUE(add_tables_of_trust(database()).has_value());
}

}  // namespace quorate::store
