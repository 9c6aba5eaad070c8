// Attestations that wait for approvals: the profile of some quorum wants a second person's word for
// its own part. What each root is asked follows from the statement alone, so the approvals count
// whenever the same statement is brought again.

#pragma once

#include "client/attest/gather.h"
#include "client/cli/base/arguments.h"
#include "client/home/home.h"

namespace quorate::cli {

bool waits_for_approvals(const attest::Gathered& gathered);

// Keeps the requests, and what has vouched so far, in `requests/` of the home, and says who goes on
// how. `policy` is the file of --policy.
[[nodiscard]] CommandResult<CommandError> keep_waiting(const home::Home& home,
                                                       const attest::Gathered& gathered,
                                                       const Path& policy, CommandError problem);

// The approvals that were added to the kept request for this statement, if there is one.
[[nodiscard]] Result<std::vector<request::Evidence>> kept_approvals(const home::Home& home,
                                                                    const Bytes& statement);

}  // namespace quorate::cli
