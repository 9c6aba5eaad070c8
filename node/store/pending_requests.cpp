#include "node/store/pending_requests.h"

#include "node/store/read_rows.h"

namespace quorate::store {

Result<std::vector<Bytes>> pending_notes(Database& database) {
  QUORATE_TRY(Query query, database.query("SELECT notes FROM letter ORDER BY rowid"));
  return read_rows<Bytes>(query, [](const Query& row) -> Result<Bytes> { return row.blob(0); });
}

Result<std::optional<Bytes>> pending_request_bytes(Database& database, const ByteArray<32>& id) {
  QUORATE_TRY(Query query, database.query("SELECT request FROM letter WHERE id = ?1"));
  QUORATE_TRY(const bool has_row, query.bind(1, id).step());
  return has_row ? std::optional(query.blob(0)) : std::nullopt;
}

Status put_pending(Database& database, const ByteArray<32>& id, std::uint64_t not_after,
                   ByteView notes, ByteView request) {
  QUORATE_TRY(Query query,
              database.query("INSERT INTO letter (rowid, id, not_after, notes, request) VALUES"
                             " ((SELECT coalesce(max(rowid), 0) + 1 FROM letter), ?1, ?2, ?3, ?4)"
                             " ON CONFLICT (id) DO UPDATE SET notes = ?3, request = ?4"));
  query.bind(1, id).bind(2, static_cast<std::int64_t>(not_after));
  return query.bind(3, notes).bind(4, request).run();
}

Status remove_pending(Database& database, const ByteArray<32>& id) {
  QUORATE_TRY(Query query, database.query("DELETE FROM letter WHERE id = ?1"));
  return query.bind(1, id).run();
}

Status remove_expired_pending(Database& database, std::uint64_t now_s) {
  QUORATE_TRY(Query query, database.query("DELETE FROM letter WHERE not_after <= ?1"));
  return query.bind(1, static_cast<std::int64_t>(now_s)).run();
}

}  // namespace quorate::store
