// The part of `quorate audit pull` that notes which signed changes the nodes hold.

#pragma once

#include "client/operations/base/client.h"

namespace quorate::operations {

// Call it after pull_ledgers(). Returns false where too few of the chosen nodes follow a root.
CommandResult<bool> pull_changes(Client& client);

}  // namespace quorate::operations
