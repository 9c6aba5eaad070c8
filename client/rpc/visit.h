// A guest shows the nodes the request that it came for, and may then have it signed.

#pragma once

#include <cstdint>
#include <vector>

#include "client/rpc/description.h"

namespace quorate::driver {

struct NodePass {
  home::RosterNode node;
  // How long the pass lasts. A refusal is an error with the node's code and reason; `unknown_kind`
  // where its release takes no guests; else as in describe().
  Result<std::uint32_t> lasts_s;
};

// One answer for each of `described`, in its order. A node that knows this client is not asked, and
// counts as one that gave a pass without end. `request` is encoded, with its ID token.
std::vector<NodePass> visit(NodeConnections& quorum, const std::vector<NodeDescription>& described,
                            ByteView request, Milliseconds timeout);

}  // namespace quorate::driver
