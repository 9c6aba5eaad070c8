#include "node/store/pending_requests.h"

namespace quorate::store {

Result<std::vector<Bytes>> pending_notes(sql::Database& database) {
  return database.all(sql::row_of<Bytes>, "SELECT notes FROM letter ORDER BY rowid");
}

Result<std::optional<Bytes>> pending_request_bytes(sql::Database& database,
                                                   const ByteArray<32>& id) {
  return database.value<Bytes>("SELECT request FROM letter WHERE id = ?1", id);
}

Status put_pending(sql::Database& database, const ByteArray<32>& id, std::uint64_t not_after,
                   ByteView notes, ByteView request) {
  return database.run(
      "INSERT INTO letter (rowid, id, not_after, notes, request) VALUES ((SELECT "
      "coalesce(max(rowid), 0) + 1 FROM letter), ?1, ?2, ?3, ?4) ON CONFLICT (id) DO UPDATE SET "
      "not_after = ?2, notes = ?3, request = ?4",
      id, not_after, notes, request);
}

Status remove_pending(sql::Database& database, const ByteArray<32>& id) {
  return database.run("DELETE FROM letter WHERE id = ?1", id);
}

Status remove_expired_pending(sql::Database& database, std::uint64_t now_s) {
  return database.run("DELETE FROM letter WHERE not_after <= ?1", now_s);
}

}  // namespace quorate::store
