// What was read from a database or written to it, kept so that the server need not be asked again.

#pragma once

#include <cstdint>

#include "platform/sql/database.h"

namespace quorate::store {

// Empty again after any roll-back. Whoever has one forgets it when others may have written.
template <typename Rows>
class Remembered {
 public:
  explicit Remembered(const Database& database)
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
  const Database& database_;
  std::uint64_t rolled_back_;
  Rows rows_{};
};

}  // namespace quorate::store
