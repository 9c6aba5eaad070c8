// The time by which the node prunes, erases and archives (node/ledger/upkeep.h says how it moves).
// It is stored in the transaction that deletes by it, so a node always knows up to when it may have
// forgotten requests.
//
// It is a row of `fact`, which older releases ignore. A downgrade leaves it there: what was pruned
// is still gone after the next upgrade. What writes does so inside a transaction of the caller's.

#pragma once

#include <cstdint>
#include <optional>

#include "platform/sql/database.h"

namespace quorate::store {

class Horizon {
 public:
  explicit Horizon(Database& database) : database_(database) {}

  // Unix time. None before the first start.
  [[nodiscard]] Result<std::optional<std::uint64_t>> time_ms();
  // For the migration, with the time by which it left rows behind. Never lowers the horizon.
  [[nodiscard]] Status begin_at(std::uint64_t at_ms);
  [[nodiscard]] Status put(std::uint64_t at_ms);

 private:
  Database& database_;
};

}  // namespace quorate::store
