// Iterates over a large table in the order of an integer key, with bounded memory.
//
// A database server sends all rows of a query at once, so `Pages` fetches them from a server one
// page at a time. SQLite produces rows on demand, so a local file is read with a single query.
//
//   QUORATE_TRY(Pages pages, Pages::from(database, "SELECT leaf, texts FROM text WHERE leaf >= ?1"
//                                                  " ORDER BY leaf LIMIT ?2", first));
//   QUORATE_TRY(const bool has_row, pages.step());

#pragma once

#include <cstdint>
#include <limits>

#include "platform/sql/database.h"

namespace quorate::store {

class Pages {
 public:
  static constexpr std::int64_t max_row_count = 1024;
  static constexpr std::int64_t lowest = std::numeric_limits<std::int64_t>::min();

  // Starts at the key `first`. `sql` must have the form shown above. Its first column must be the
  // key, and must be unique, or rows could be skipped between pages.
  static Result<Pages> from(sql::Database& database, const char* sql, std::int64_t first);

  // Advances to the next row, like `Query::step()`. Must not be called after it has returned false.
  Result<bool> step();
  const sql::Query& row() const { return query_; }

 private:
  Pages(sql::Query query, std::int64_t limit) : query_(std::move(query)), limit_(limit) {}

  sql::Query query_;
  std::int64_t limit_;     // The maximum number of rows in the current page.
  std::int64_t read_ = 0;  // The number of rows read from the current page.
  std::int64_t last_ = 0;  // The key of the last row read.
};

}  // namespace quorate::store
