#include "node/store/newest_verdicts.h"

#include <algorithm>

namespace quorate::store {

Result<std::vector<Bytes>> newest_verdicts(Store& store, std::size_t most) {
  QUORATE_TRY(auto query,
              store.database().query("SELECT record FROM verdict ORDER BY number DESC LIMIT ?1"));
  query.bind(1, static_cast<std::int64_t>(most));
  std::vector<Bytes> records;
  for (;;) {
    QUORATE_TRY(const bool has_row, query.step());
    if (!has_row) break;
    records.push_back(query.blob(0));
  }
  std::ranges::reverse(records);
  return records;
}

}  // namespace quorate::store
