#include "node/ledger/origins.h"

#include "node/store/read_rows.h"

namespace quorate::ledger {

Result<std::vector<std::pair<Bytes, std::string>>> cosigned_origins(store::Store& store) {
  using Named = std::pair<Bytes, std::string>;
  QUORATE_TRY(store::Query query,
              store.database().query("SELECT identity, origin FROM cosigned ORDER BY identity"));
  return store::read_rows<Named>(query, [](const store::Query& row) -> Result<Named> {
    return Named(row.blob(0), row.text(1));
  });
}

}  // namespace quorate::ledger
