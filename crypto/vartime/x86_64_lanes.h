// Several powers at once, by AVX2. Inside crypto/vartime only.

#pragma once

#include "crypto/vartime/element.h"

namespace quorate::vartime {

// Replaces the first eight or more, or all, by their root_power(); returns how many.
std::size_t root_powers_in_lanes(std::span<Element> elements);

}  // namespace quorate::vartime
