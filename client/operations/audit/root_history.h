// Who held each root in which epoch: an auditor counts by that, without asking any node.

#pragma once

#include <vector>

#include "client/operations/base/client.h"

namespace quorate::operations {

// Learns and follows the roots that these nodes describe, and walks each one's certificates back as
// far as the home lacks them.
[[nodiscard]] CommandResult<Done> fetch_root_histories(Client& client,
                                                       const std::vector<driver::Link*>& nodes);

// A record for every epoch of every root that the home has; of each root the newest comes first.
[[nodiscard]] CommandResult<std::vector<ceremony::EpochRecord>> known_epochs(const Client& client);

}  // namespace quorate::operations
