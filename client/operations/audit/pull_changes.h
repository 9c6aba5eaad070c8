// The part of `quorate audit pull` that notes which signed changes the nodes hold.

#pragma once

#include "client/operations/base/client.h"

namespace quorate::operations {

// Call it after pull_ledgers(). Does nothing where the nodes follow no root.
CommandResult<Done> pull_changes(Client& client);

}  // namespace quorate::operations
