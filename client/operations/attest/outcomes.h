// What became of each root in an attestation, and how to go on if too few vouched.
//
// A quorum's profile may demand an approval. What each root is asked follows from the statement
// alone, so approvals that are added to a kept request count when that statement is sent again.

#pragma once

#include "client/operations/base/client.h"
#include "client/rpc/attest/gather.h"

namespace quorate::operations {

// `vouched (alpha, bravo)`, `refused: requester_not_allowed: …`
std::string format_outcome(const attest::RootOutcome& root);
// The names of the roots that vouched: `eu, us`.
std::string format_vouchers(const attest::Gathered& gathered);

// The error for an attestation that does not meet the rule. If a root waits for approvals, the code
// is `pending`, and the requests and the attestation so far are kept in `requests/` of the home.
[[nodiscard]] CommandResult<CommandError> shortfall_of(const home::Home& home,
                                                       const attest::Gathered& gathered,
                                                       const Path& policy_file);

// The approvals in the kept request for this statement, if there is one.
[[nodiscard]] Result<std::vector<request::Evidence>> kept_approvals(const home::Home& home,
                                                                    const Bytes& statement);

}  // namespace quorate::operations
