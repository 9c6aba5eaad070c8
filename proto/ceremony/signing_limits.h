// What nodes and clients hold to alike about nonce commitments that are asked for ahead of time
// (docs/protocol/signing.md).

#pragma once

#include <cstddef>
#include <cstdint>

namespace quorate::signing {

// How long a node keeps an unused pair.
inline constexpr std::uint64_t pair_life_ms = std::uint64_t{10} * 60 * 1000;
// How old a client lets its commitments become: what is left is for the way to the node, and for
// waiting there.
inline constexpr std::uint64_t commitment_life_ms = pair_life_ms - std::uint64_t{2} * 60 * 1000;

// That one ask may want, and one answer hold.
inline constexpr std::size_t most_pairs = 64;

}  // namespace quorate::signing
