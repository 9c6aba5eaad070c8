// Other nodes' cards, as they were signed. Whoever reads them verifies them.

#pragma once

#include <vector>

#include "platform/sql/database.h"
#include "proto/encoding/labelled.h"

namespace quorate::store {

[[nodiscard]] Result<std::vector<layout::Signed>> node_cards(Database& database);
// In the place of all before, inside a transaction of the caller's.
[[nodiscard]] Status put_node_cards(Database& database, const std::vector<layout::Signed>& cards);

}  // namespace quorate::store
