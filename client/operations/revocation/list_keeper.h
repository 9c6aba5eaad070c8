// What client/revocation needs of a command: the survey, and the root's signature.

#pragma once

#include "client/operations/revocation/revoke.h"

namespace quorate::operations {

struct KeptRun {
  revocation::Outcome outcome;
  std::optional<Signature> signature = {};   // of the last list
  std::optional<CommandError> failure = {};  // outcome.failure, with each node's answer and advice
  std::optional<statement::Hash> pending = {};  // the list that waits for approvals
};

// Fills in the goal's root and its list's name. `look_up` may be empty.
KeptRun run_keeper(Client& client, ListRoot& root, revocation::Goal goal,
                   const ListSigning& signing, const LookUp& look_up);

// Why the outcome does not keep promise 10, and what to type; none if it does.
std::optional<CommandError> explain_shortfall(const revocation::Outcome& outcome,
                                              const std::string& list_root);

}  // namespace quorate::operations
