// Nodes that play false. The core under each is real; a behaviour changes what leaves it, and signs
// with the node's identity key whatever it likes.

#pragma once

#include <memory>
#include <string_view>
#include <vector>

#include "sim/scenarios/adversary/adversary.h"

namespace quorate::sim {

// nullptr for a name that is in no list below.
std::unique_ptr<Behaviour> make_behaviour(std::string_view strategy, World& world,
                                          Adversary& adversary);

// Those for nodes: of the stages signing, ceremony and records.
std::vector<Strategy> node_strategies();
// And those that are played only where epochs change, or with RSA roots.
std::vector<Strategy> epoch_member_strategies();
std::vector<Strategy> rsa_member_strategies();
// To draw from: those twice, and once each of the others that know no algorithm.
std::vector<Strategy> lies_about_rsa();

}  // namespace quorate::sim
