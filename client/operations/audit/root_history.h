// Which nodes held each root in each epoch. An auditor needs this to count approvals offline.

#pragma once

#include <map>
#include <vector>

#include "client/operations/base/client.h"

namespace quorate::operations {

// By root id, where the nodes could not give all ceremony certificates: the epoch back to which they could.
using TracedFrom = std::map<ByteArray<32>, std::uint64_t>;

// Pins and updates the roots that these nodes describe, and fetches the ceremony certificates of
// the earlier epochs that the home lacks.
[[nodiscard]] CommandResult<Done> fetch_root_histories(Client& client,
                                                       const std::vector<driver::Link*>& nodes,
                                                       TracedFrom& traced_from);

// Whether the history has every epoch up to this one.
bool is_traced_back(const ceremony::EpochRecord& root, const home::RootHistory& history);

// A record for every epoch of every root that the home has; of each root the newest comes first.
[[nodiscard]] CommandResult<std::vector<ceremony::EpochRecord>> known_epochs(const Client& client);

}  // namespace quorate::operations
