// The commands other than `revoke`. Each returns whether it would end with 0. The oracle is told of
// it, and probes after those that change a root.

#pragma once

#include "sim/scenarios/revocation/command.h"

namespace quorate::sim::lists {

// The threshold is the smallest majority, so two epochs of a root never sign side by side.
std::uint16_t threshold_of(const Hosts& members);

// Without faults.
void create_root(Stage& stage, const std::string& root, const Hosts& members);

// Operators learn the newest epoch from the oracle, and finish an unfinished ceremony in the place
// of a new one: nothing is promised about rival reshares. To the same members a reshare is a repair.
bool reshare(Stage& stage, Home& home, const std::string& root, const Hosts& members,
             Fate fate = {});
bool refresh(Stage& stage, Home& home, const std::string& root, Fate fate = {});
bool hand_over(Stage& stage, Home& home, const std::string& root, Fate fate = {});
// The shares would be destroyed only long after the run. Given again, it brings the same retirement.
bool retire(Stage& stage, Home& home, const std::string& root, Fate fate = {});

bool fetch_certificate(Stage& stage, Home& home, const std::string& who, Fate fate = {});
bool release(Stage& stage, Home& home, const std::string& file, Fate fate = {});

}  // namespace quorate::sim::lists
