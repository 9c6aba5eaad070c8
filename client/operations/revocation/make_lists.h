// The step of trust::RevocationSteps that has a list signed and sends it to the nodes.

#pragma once

#include "client/operations/revocation/revocation_root.h"
#include "client/trust/revocation_steps.h"

namespace quorate::operations {

struct MadeList {
  Signature signature;
  std::size_t holders;  // nodes that hold it
};

// Tells `steps` about the list that the last run in this home asked for and did not get, if any.
void resume_attempt(const Client& client, const home::HeldTrust& held,
                    trust::RevocationSteps& steps);

// The list is written to the home before any node sees it, so that a run that is cut off can be resumed.
[[nodiscard]] CommandResult<MadeList> make_list(Client& client, ListRoot& root,
                                                trust::RevocationSteps& steps,
                                                const std::string& profile,
                                                const Credentials& credentials);

}  // namespace quorate::operations
