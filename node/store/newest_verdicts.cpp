#include "node/store/newest_verdicts.h"

#include <algorithm>

#include "proto/record/record.h"

namespace quorate::store {

// From the leaves, since stored answers are pruned. The newest of them are never in the archive.
Result<std::vector<Bytes>> newest_verdicts(Store& store, std::size_t most) {
  QUORATE_TRY(auto query,
              store.database().query("SELECT data FROM leaf ORDER BY number DESC LIMIT 8192"));
  std::vector<Bytes> records;
  while (records.size() < most) {
    QUORATE_TRY(const bool has_row, query.step());
    if (!has_row) break;
    auto leaf = record::decode_leaf(query.view(0));
    if (leaf && std::holds_alternative<record::Verdict>(leaf->record.body))
      records.push_back(std::move(leaf->record_bytes));
  }
  std::ranges::reverse(records);
  return records;
}

}  // namespace quorate::store
