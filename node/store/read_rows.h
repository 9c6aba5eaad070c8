#pragma once

#include <vector>

#include "platform/sql/database.h"

namespace quorate::store {

// What `read` makes of each row of the query.
template <typename Row, typename Read>
Result<std::vector<Row>> read_rows(Query& query, Read read) {
  std::vector<Row> rows;
  for (;;) {
    QUORATE_TRY(const bool has_row, query.step());
    if (!has_row) return rows;
    QUORATE_TRY(Row row, read(query));
    rows.push_back(std::move(row));
  }
}

}  // namespace quorate::store
