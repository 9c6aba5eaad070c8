#include "node/store/newest_verdicts.h"

#include <algorithm>

#include "proto/ledger/record.h"

namespace quorate::store {

// From the leaves, since stored answers are pruned. The newest of them are never in the archive.
Result<std::vector<Bytes>> newest_verdicts(Store& store, std::size_t most) {
  constexpr int most_leaves = 8192;
  constexpr int leaves_of_page = 256;
  QUORATE_TRY(Query query, store.database().query("SELECT number, data FROM leaf WHERE number < ?1"
                                                  " ORDER BY number DESC LIMIT ?2"));
  query.bind(2, std::int64_t{leaves_of_page});
  std::vector<Bytes> records;
  std::int64_t below = INT64_MAX;
  for (int read = 0; read < most_leaves && records.size() < most; ++read) {
    if (read % leaves_of_page == 0) {
      query.reset();
      query.bind(1, below);
    }
    QUORATE_TRY(const bool has_row, query.step());
    if (!has_row) break;
    below = query.integer(0);
    auto leaf = record::decode_leaf(query.view(1));
    if (leaf && std::holds_alternative<record::Verdict>(leaf->record.body))
      records.push_back(std::move(leaf->record_bytes));
  }
  std::ranges::reverse(records);
  return records;
}

}  // namespace quorate::store
