// Performs the actions of a ceremony's leader on connections and timers. Decides nothing.

#pragma once

#include <variant>

#include "client/ceremony/leader.h"
#include "client/rpc/forward.h"

namespace quorate::rpc {

using CeremonyEnd = std::variant<ceremony::Finished, ceremony::Failed>;

// The deal of the holder in an import, upon these hellos; of an RSA dealer, upon hellos and
// openings.
using Holder = std::function<Result<encoding::Signed>(const ceremony::Proposal&,
                                                      const std::vector<encoding::Signed>&)>;

// Runs the loop until the root is active at every member, or there is a reason why it can't be.
// Members that the quorum has no link to are reported as unreachable; so are those of an older
// release, unless a root is created.
CeremonyEnd lead(NodeConnections& quorum, ceremony::Leader leader, ceremony::Begin begin,
                 Milliseconds timeout, const Progress& progress, const Holder& holder = {});

}  // namespace quorate::rpc
