#include "node/store/consents.h"

#include "node/store/exactly.h"
#include "node/store/read_rows.h"

namespace quorate::store {

Status Consents::put(const layout::Hash& id, const std::vector<Consent>& consents) {
  QUORATE_TRY(Query before, database_.query("DELETE FROM consent WHERE id = ?1"));
  QUORATE_CHECK(before.bind(1, id).run());
  std::int64_t place = 0;
  for (const Consent& consent : consents) {
    QUORATE_TRY(Query query,
                database_.query("INSERT INTO consent (id, place, role, person, signature)"
                                " VALUES (?1, ?2, ?3, ?4, ?5)"));
    query.bind(1, id).bind(2, place++).bind(3, static_cast<std::int64_t>(consent.role));
    QUORATE_CHECK(query.bind(4, consent.person).bind(5, consent.signature).run());
  }
  return Done{};
}

Result<std::vector<Bytes>> Consents::administrators(const layout::Hash& id) {
  QUORATE_TRY(
      Query query,
      database_.query("SELECT signature FROM consent WHERE id = ?1 AND role = 1 ORDER BY place"));
  return read_rows<Bytes>(query.bind(1, id),
                          [](const Query& row) -> Result<Bytes> { return row.blob(0); });
}

Result<std::vector<WaitingRow>> Consents::waiting() {
  QUORATE_TRY(Query query, database_.query("SELECT id, what, root, body, not_after, rejected"
                                           " FROM waiting ORDER BY not_after, id"));
  return read_rows<WaitingRow>(query, [](const Query& row) -> Result<WaitingRow> {
    QUORATE_TRY(const layout::Hash id, exactly<32>(row.blob(0)));
    return WaitingRow{id,
                      row.text(1),
                      row.text(2),
                      row.blob(3),
                      static_cast<std::uint64_t>(row.integer(4)),
                      row.integer(5) != 0};
  });
}

Result<std::optional<WaitingRow>> Consents::waiting(const layout::Hash& id) {
  QUORATE_TRY(std::vector<WaitingRow> rows, waiting());
  for (WaitingRow& row : rows) {
    if (row.id == id) return std::optional(std::move(row));
  }
  return std::optional<WaitingRow>();
}

Status Consents::put(const WaitingRow& row) {
  QUORATE_TRY(Query query,
              database_.query(
                  "INSERT INTO waiting (id, what, root, body, not_after, rejected)"
                  " VALUES (?1, ?2, ?3, ?4, ?5, ?6) ON CONFLICT (id)"
                  " DO UPDATE SET what = ?2, root = ?3, body = ?4, not_after = ?5, rejected = ?6"));
  query.bind(1, row.id).bind(2, row.what).bind(3, row.root).bind(4, row.body);
  query.bind(5, static_cast<std::int64_t>(row.not_after));
  return query.bind(6, static_cast<std::int64_t>(row.is_rejected)).run();
}

Status Consents::forget_waiting(const layout::Hash& id) {
  QUORATE_TRY(Query query, database_.query("DELETE FROM waiting WHERE id = ?1"));
  QUORATE_CHECK(query.bind(1, id).run());
  return put(id, {});
}

}  // namespace quorate::store
