// What other nodes call themselves in the checkpoints that this one has cosigned.

#pragma once

#include <string>
#include <utility>
#include <vector>

#include "node/store/store.h"

namespace quorate::ledger {

// Identity key and origin: `acme/bravo`.
[[nodiscard]] Result<std::vector<std::pair<Bytes, std::string>>> cosigned_origins(
    store::Store& store);

}  // namespace quorate::ledger
