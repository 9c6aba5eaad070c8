// All rows of a node's tables (node/store/tables.h), from its file to another database. Memory does
// not grow with the tables. The facts that the file keeps about the move itself are left out.

#pragma once

#include <cstdint>
#include <functional>

#include "crypto/base/result.h"
#include "platform/sql/database.h"

namespace quorate::moving {

using RowProgress = std::function<void(std::uint64_t done, std::uint64_t all)>;

// Into empty tables, in many transactions of its own. Fails with `io`.
[[nodiscard]] Status copy_tables(store::Database& file, store::Database& copy,
                                 const RowProgress& progress);

// Value by value. Fails with `io`, naming the table, where a row differs, is missing or is too many.
[[nodiscard]] Status compare_tables(store::Database& file, store::Database& copy,
                                    const RowProgress& progress);

}  // namespace quorate::moving
