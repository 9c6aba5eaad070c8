#include "node/store/node_cards.h"

#include "node/store/exactly.h"
#include "node/store/read_rows.h"

namespace quorate::store {

Result<std::vector<layout::Signed>> node_cards(Database& database) {
  QUORATE_TRY(Query query, database.query("SELECT body, signature FROM node_card ORDER BY rowid"));
  return read_rows<layout::Signed>(query, [](const Query& row) -> Result<layout::Signed> {
    // A signature of another size verifies no better than zeros.
    return layout::Signed{row.blob(0), exactly<64>(row.blob(1)).value_or(ByteArray<64>{})};
  });
}

Status put_node_cards(Database& database, const std::vector<layout::Signed>& cards) {
  QUORATE_CHECK(database.run("DELETE FROM node_card"));
  std::int64_t place = 0;
  for (const layout::Signed& one : cards) {
    QUORATE_TRY(
        Query query,
        database.query("INSERT INTO node_card (rowid, body, signature) VALUES (?1, ?2, ?3)"));
    QUORATE_CHECK(query.bind(1, ++place).bind(2, one.body).bind(3, one.signature).run());
  }
  return Done{};
}

}  // namespace quorate::store
