#include "node/store/pages.h"

#include <algorithm>

namespace quorate::store {
namespace {

constexpr std::int64_t highest_number = std::numeric_limits<std::int64_t>::max();
// Many callers need only a few rows, so the first page is small and later pages grow.
constexpr std::int64_t rows_of_first_page = 64;

}  // namespace

Result<Pages> Pages::from(sql::Database& database, const char* sql, std::int64_t first) {
  QUORATE_TRY(sql::Query query, database.query(sql));
  const std::int64_t limit = database.server() == nullptr ? highest_number : rows_of_first_page;
  query.bind(1, first).bind(2, limit);
  return Pages(std::move(query), limit);
}

Result<bool> Pages::step() {
  if (read_ == limit_) {
    if (last_ == highest_number) return false;
    limit_ = std::min(4 * limit_, max_row_count);
    read_ = 0;
    query_.reset();
    query_.bind(1, last_ + 1).bind(2, limit_);
  }
  QUORATE_TRY(const bool has_row, query_.step());
  if (!has_row) return false;
  ++read_;
  last_ = query_.integer(0);
  return true;
}

}  // namespace quorate::store
