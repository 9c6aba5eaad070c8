// A client that the nodes don't know fails in many ways: no root is found, too few nodes answer.
// This puts the cause first.

#pragma once

#include <optional>
#include <vector>

#include "client/operations/base/error.h"
#include "client/rpc/description.h"
#include "client/rpc/forward.h"

namespace quorate::operations {

// `error`, with the cause and the next step for a client that `unknown` describes. Code, exit code
// and the nodes' lines stay. An error that has nothing to do with the nodes stays as it is.
CommandError for_newcomer(CommandError error, const driver::Unknown& unknown);

// Why this node's roots are not known: it did not answer, or shows a guest only those for logins.
std::optional<NodeOutcome> why_roots_are_hidden(const driver::NodeDescription& answer);

// `too_few_nodes`, if that holds for every node.
std::optional<CommandError> all_roots_hidden(const std::vector<driver::NodeDescription>& answers);

}  // namespace quorate::operations
