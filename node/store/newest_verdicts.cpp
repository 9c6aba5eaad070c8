#include "node/store/newest_verdicts.h"

#include <algorithm>

#include "node/store/read_rows.h"

namespace quorate::store {

Result<std::vector<Bytes>> newest_verdicts(Store& store, std::size_t most) {
  QUORATE_TRY(auto query,
              store.database().query("SELECT record FROM verdict ORDER BY number DESC LIMIT ?1"));
  query.bind(1, static_cast<std::int64_t>(most));
  const auto record = [](Query& row) { return Result<Bytes>(row.blob(0)); };
  QUORATE_TRY(std::vector<Bytes> records, read_rows<Bytes>(query, record));
  std::ranges::reverse(records);
  return records;
}

}  // namespace quorate::store
