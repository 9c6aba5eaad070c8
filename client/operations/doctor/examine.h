// Finds out the facts about a home and its quorum.

#pragma once

#include "client/operations/base/client.h"
#include "client/status/facts.h"

namespace quorate::operations {

// Never fails: what goes wrong is a fact. It makes no home and no key, and signs nothing. The nodes are
// asked as for `quorate status`, if the home is in a state for that.
doctor::Facts examine(const ClientOptions& options, const Observer& observer);

}  // namespace quorate::operations
