// Bundles and revocation lists between this client and the nodes: what each holds, and what it is
// brought.

#pragma once

#include <cstdint>
#include <vector>

#include "client/home/nodes.h"
#include "client/home/roster.h"
#include "client/rpc/forward.h"
#include "crypto/base/result.h"
#include "proto/attestation/envelope.h"

namespace quorate::driver {

using nodes::Holding;
using nodes::WantedHolding;

struct NodeHolding {
  home::RosterNode node;
  Result<Holding> holding;
};
// In the roster's order. A node's refusal is an error, as one that is out of reach.
std::vector<NodeHolding> ask_what_is_held(NodeConnections& quorum, const WantedHolding& wanted,
                                          Milliseconds timeout);

struct NodeTaken {
  home::RosterNode node;
  Result<std::uint64_t> newest;  // of what the node holds now
};
// To these nodes only.
std::vector<NodeTaken> publish(NodeConnections& quorum, const std::vector<home::RosterNode>& nodes,
                               const attestation::Envelope& envelope, Milliseconds timeout);

}  // namespace quorate::driver
