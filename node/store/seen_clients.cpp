#include "node/store/seen_clients.h"

#include "node/store/exactly.h"
#include "node/store/read_rows.h"

namespace quorate::store {

Result<std::vector<SeenClient>> seen_clients(Database& database, const ByteArray<32>& root_id) {
  QUORATE_TRY(Query query, database.query("SELECT why, identity, period, time FROM seen_client"
                                          " WHERE root_id = ?1 ORDER BY why, identity"));
  return read_rows<SeenClient>(query.bind(1, root_id), [](const Query& row) -> Result<SeenClient> {
    QUORATE_TRY(const auto identity, exactly<32>(row.blob(1)));
    return SeenClient{static_cast<SeenClient::Why>(row.integer(0)), identity,
                      static_cast<std::uint64_t>(row.integer(2)),
                      static_cast<std::uint64_t>(row.integer(3))};
  });
}

Status put_seen_client(Database& database, const ByteArray<32>& root_id, const SeenClient& client) {
  QUORATE_TRY(Query query,
              database.query("INSERT INTO seen_client (root_id, why, identity, period, time)"
                             " VALUES (?1, ?2, ?3, ?4, ?5) ON CONFLICT (root_id, why, identity)"
                             " DO UPDATE SET period = ?4, time = ?5"));
  query.bind(1, root_id).bind(2, static_cast<std::int64_t>(client.why)).bind(3, client.identity);
  query.bind(4, static_cast<std::int64_t>(client.period));
  return query.bind(5, static_cast<std::int64_t>(client.time_s)).run();
}

}  // namespace quorate::store
