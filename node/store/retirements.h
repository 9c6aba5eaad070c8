// The retirements, drills and take-backs that a node has taken. None is ever forgotten: shown again,
// it must end nothing.

#pragma once

#include <vector>

#include "platform/sql/database.h"

namespace quorate::store {

struct RetirementRow {
  ByteArray<32> root_id{};
  Bytes body;
  std::uint64_t ends = 0;  // unix seconds
  bool is_done = false;    // the root is retired by it
};

class Retirements {
 public:
  explicit Retirements(Database& database) : database_(database) {}

  [[nodiscard]] Result<std::vector<RetirementRow>> of_root(const ByteArray<32>& root_id);
  // Inserts, or writes over the row of the same body. Inside a transaction of the caller's.
  [[nodiscard]] Status put(const RetirementRow& row);

 private:
  Database& database_;
};

}  // namespace quorate::store
