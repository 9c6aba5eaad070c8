// The workload `operators`: all nodes follow one root, and their operators admit, dismiss, invite
// and edit the policy together. At the end the honest ones dismiss a hostile one, who tries to stop
// them.
//
// The adversary has up to t - 1 operators, with their nodes and timers. It completes honest
// proposals in secret and withholds them, publishes old changes to some nodes, steals tokens, asks
// for changes, bundles and lists by itself, fills the inboxes, and shows different offers at a
// set-up.
//
// Its limits:
//
// - Hostile nodes run the real core. So they sign only what follows the heads that they hold.
// - The cluster's administrator leads all ceremonies, and is a second operator of every node. He
//   approves the other workloads' bundles, and nothing else.
// - Offers do not travel, and a token has no client of its own. No root's certificate is asked for.
// - No local file hides a shared entry.

#pragma once

#include "sim/scenarios/cluster.h"

namespace quorate::sim::board {

std::unique_ptr<Workload> make_workload(Cluster& cluster);

}  // namespace quorate::sim::board
