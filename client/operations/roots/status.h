// Looks at the nodes and their roots.

#pragma once

#include "client/operations/roots/survey.h"
#include "client/status/report.h"

namespace quorate::operations {

// The roots that are pinned here, after pinning those on which their members agree. `survey`, if
// given, gets what the nodes said.
[[nodiscard]] CommandResult<std::vector<EpochRecord>> list_roots(Client& client,
                                                                 Survey* survey = nullptr);

// Which nodes answer, and how many more failures each root survives.
[[nodiscard]] CommandResult<status::StatusReport> check_status(Client& client);

// One sentence for each OpenPGP key that expires within 90 days.
std::vector<std::string> expiring_keys(Client& client);

}  // namespace quorate::operations
