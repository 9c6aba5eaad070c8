#include "node/store/retirements.h"

#include "node/store/read_rows.h"

namespace quorate::store {

Result<std::vector<RetirementRow>> Retirements::of_root(const ByteArray<32>& root_id) {
  QUORATE_TRY(
      Query query,
      database_.query("SELECT body, ends, done FROM retirement WHERE root_id = ?1 ORDER BY body"));
  return read_rows<RetirementRow>(
      query.bind(1, root_id), [&](const Query& row) -> Result<RetirementRow> {
        return RetirementRow{root_id, row.blob(0), static_cast<std::uint64_t>(row.integer(1)),
                             row.integer(2) != 0};
      });
}

Status Retirements::put(const RetirementRow& row) {
  QUORATE_TRY(Query query, database_.query("INSERT INTO retirement (root_id, body, ends, done)"
                                           " VALUES (?1, ?2, ?3, ?4) ON CONFLICT (root_id, body)"
                                           " DO UPDATE SET ends = ?3, done = ?4"));
  query.bind(1, row.root_id).bind(2, row.body).bind(3, static_cast<std::int64_t>(row.ends));
  return query.bind(4, static_cast<std::int64_t>(row.is_done)).run();
}

}  // namespace quorate::store
