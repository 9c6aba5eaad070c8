// A cache of rows that were read or written, which saves round trips to a database server.

#pragma once

#include <cstdint>

#include "platform/sql/database.h"

namespace quorate::store {

// The cache empties itself after any rollback, since it may reflect writes that were undone. It
// can't detect other replicas' writes: its owner must call `forget()` whenever those are possible.
template <typename Rows>
class Remembered {
 public:
  explicit Remembered(const sql::Database& database)
      : database_(database), rolled_back_(database.rolled_back()) {}

  Rows& get() {
    if (rolled_back_ != database_.rolled_back()) forget();
    return rows_;
  }
  void forget() {
    rows_ = Rows{};
    rolled_back_ = database_.rolled_back();
  }

 private:
  const sql::Database& database_;
  std::uint64_t rolled_back_;
  Rows rows_{};
};

}  // namespace quorate::store
