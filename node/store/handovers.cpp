#include "node/store/handovers.h"

#include "node/store/exactly.h"
#include "node/store/read_rows.h"

namespace quorate::store {

Result<std::vector<HandOverRow>> HandOvers::of_root(const ByteArray<32>& root_id) {
  QUORATE_TRY(Query query,
              database_.query("SELECT transcript, epoch, proposal, since, state FROM handover"
                              " WHERE root_id = ?1 ORDER BY epoch DESC, transcript"));
  return read_rows<HandOverRow>(
      query.bind(1, root_id), [&](const Query& row) -> Result<HandOverRow> {
        QUORATE_TRY(const ByteArray<32> transcript, exactly<32>(row.blob(0)));
        if (row.integer(4) < 0 || row.integer(4) > static_cast<int>(HandOverRow::State::done))
          return fail(Code::io, "a stored hand-over is damaged");
        return HandOverRow{root_id,
                           transcript,
                           static_cast<std::uint64_t>(row.integer(1)),
                           row.blob(2),
                           static_cast<std::uint64_t>(row.integer(3)),
                           static_cast<HandOverRow::State>(row.integer(4))};
      });
}

Status HandOvers::put(const HandOverRow& row) {
  QUORATE_TRY(
      Query query,
      database_.query("INSERT INTO handover (root_id, transcript, epoch, proposal, since, state)"
                      " VALUES (?1, ?2, ?3, ?4, ?5, ?6) ON CONFLICT DO NOTHING"));
  query.bind(1, row.root_id).bind(2, row.transcript).bind(3, static_cast<std::int64_t>(row.epoch));
  query.bind(4, row.proposal).bind(5, static_cast<std::int64_t>(row.since_s));
  return query.bind(6, static_cast<std::int64_t>(row.state)).run();
}

Status HandOvers::end_waiting(const ByteArray<32>& root_id, std::uint64_t epoch,
                              HandOverRow::State state) {
  QUORATE_TRY(Query query, database_.query("UPDATE handover SET state = ?3"
                                           " WHERE root_id = ?1 AND epoch <= ?2 AND state = 1"));
  query.bind(1, root_id).bind(2, static_cast<std::int64_t>(epoch));
  return query.bind(3, static_cast<std::int64_t>(state)).run();
}

}  // namespace quorate::store
