// Reads a table that grows, in the order of a number. A server sends all rows of a query at once, so
// there it asks page by page. A file is read with one query.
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
  static constexpr std::int64_t most_rows = 1024;
  static constexpr std::int64_t lowest = std::numeric_limits<std::int64_t>::min();

  // The query is as above: its first column is the number, and no two rows have the same.
  static Result<Pages> from(Database& database, const char* sql, std::int64_t first);

  // As Query::step(). Not again after it has said false.
  Result<bool> step();
  const Query& row() const { return query_; }

 private:
  Pages(Query query, std::int64_t limit) : query_(std::move(query)), limit_(limit) {}

  Query query_;
  std::int64_t limit_;     // of this page
  std::int64_t read_ = 0;  // of its rows
  std::int64_t last_ = 0;  // the number of the last
};

}  // namespace quorate::store
