// Turns the coordinator's report into an error that says what each node did, and what to do next.

#pragma once

#include "client/operations/base/client.h"
#include "client/signing/report.h"

namespace quorate::operations {

NodeOutcome node_outcome(const coordinator::NodeReport& node);

// Whether only approvals are missing: with them, enough nodes may sign.
bool is_short_of_approvals(const coordinator::Report& report);

CommandError explain_failure(const Client& client, const ceremony::EpochRecord& record,
                             const driver::NodeConnections& quorum,
                             const coordinator::Report& report);

}  // namespace quorate::operations
