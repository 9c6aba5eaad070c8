// A client that the nodes don't know fails in many ways: no root is found, too few nodes answer.
// This puts the cause first.

#pragma once

#include "client/operations/base/error.h"
#include "client/rpc/forward.h"

namespace quorate::operations {

// `error`, with the cause and the next step for a client that `unknown` describes. Code, exit code
// and the nodes' lines stay. An error that has nothing to do with the nodes stays as it is.
CommandError for_newcomer(CommandError error, const driver::Unknown& unknown);

}  // namespace quorate::operations
