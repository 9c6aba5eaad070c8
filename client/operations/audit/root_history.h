// Which nodes held each root in each epoch. An auditor needs this to count approvals offline.

#pragma once

#include <vector>

#include "client/operations/base/client.h"

namespace quorate::operations {

// Pins and updates the roots that these nodes describe, and fetches the ceremony certificates of
// the earlier epochs that the home lacks.
[[nodiscard]] CommandResult<Done> fetch_root_histories(Client& client,
                                                       const std::vector<driver::Link*>& nodes);

// A record for every epoch of every root that the home has; of each root the newest comes first.
[[nodiscard]] CommandResult<std::vector<ceremony::EpochRecord>> known_epochs(const Client& client);

}  // namespace quorate::operations
