// Exponentiates several field elements in parallel with AVX2. Internal to crypto/vartime.

#pragma once

#include "crypto/vartime/element.h"

namespace quorate::vartime {

// Replaces leading elements by their `root_power()`, and returns how many it replaced: all of them
// if there are at most twelve, and otherwise eight.
std::size_t root_powers_in_lanes(std::span<Element> elements);

}  // namespace quorate::vartime
