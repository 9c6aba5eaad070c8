#include "node/store/marks.h"

#include "node/store/exactly.h"
#include "node/store/read_rows.h"

namespace quorate::store {

Result<std::vector<MarkRow>> Marks::all(Mark mark) {
  QUORATE_TRY(
      Query query,
      database_.query("SELECT ceremony, root, number FROM mark WHERE mark = ?1 ORDER BY ceremony"));
  query.bind(1, static_cast<std::int64_t>(mark));
  return read_rows<MarkRow>(query, [&](const Query& row) -> Result<MarkRow> {
    QUORATE_TRY(const layout::Hash ceremony, exactly<32>(row.blob(0)));
    return MarkRow{mark, ceremony, row.text(1), static_cast<std::uint64_t>(row.integer(2))};
  });
}

Result<std::vector<MarkRow>> Marks::of_root(Mark mark, const std::string& root) {
  QUORATE_TRY(std::vector<MarkRow> rows, all(mark));
  std::erase_if(rows, [&](const MarkRow& row) { return row.root != root; });
  return rows;
}

Result<bool> Marks::has(Mark mark, const layout::Hash& ceremony) {
  QUORATE_TRY(Query query, database_.query("SELECT 1 FROM mark WHERE mark = ?1 AND ceremony = ?2"));
  return query.bind(1, static_cast<std::int64_t>(mark)).bind(2, ceremony).step();
}

Status Marks::put(const MarkRow& row) {
  QUORATE_TRY(Query query, database_.query("INSERT INTO mark (mark, ceremony, root, number)"
                                           " VALUES (?1, ?2, ?3, ?4) ON CONFLICT (mark, ceremony)"
                                           " DO UPDATE SET root = ?3, number = ?4"));
  query.bind(1, static_cast<std::int64_t>(row.mark)).bind(2, row.ceremony).bind(3, row.root);
  return query.bind(4, static_cast<std::int64_t>(row.number)).run();
}

Status Marks::remove(Mark mark, const layout::Hash& ceremony) {
  QUORATE_TRY(Query query, database_.query("DELETE FROM mark WHERE mark = ?1 AND ceremony = ?2"));
  return query.bind(1, static_cast<std::int64_t>(mark)).bind(2, ceremony).run();
}

}  // namespace quorate::store
