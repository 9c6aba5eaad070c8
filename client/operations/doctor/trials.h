// Has the nodes judge what the real commands would ask, without signing: a list of causes always misses
// some. It tries whether each root signs for somebody, whether somebody can revoke and get the KRL and
// each CRL, and whether this home can, if it is meant to.

#pragma once

#include "client/operations/base/client.h"
#include "client/status/report.h"

namespace quorate::operations {

// Adds a notice to a root for each trial that too few of its members pass. `answers` are those of the
// report. A home that renews lists exchanges them with the nodes first, as a renewal does.
[[nodiscard]] CommandResult<Done> add_trials(Client& client,
                                             const std::vector<driver::NodeDescription>& answers,
                                             status::StatusReport& report);

}  // namespace quorate::operations
