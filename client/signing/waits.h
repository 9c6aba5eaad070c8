// How long a client leaves a busy node alone, whatever it asks of it (docs/protocol/signing.md).

#pragma once

#include <algorithm>
#include <cstdint>

namespace quorate::coordinator {

inline constexpr std::uint64_t shortest_wait_ms = 1000;

// As long as the node named, in seconds.
constexpr std::uint64_t named_wait_ms(std::uint32_t wait_s) {
  return std::max(wait_s * std::uint64_t{1000}, shortest_wait_ms);
}

inline constexpr std::uint64_t longest_wait_ms = 60'000;  // unless the node names a longer one

// Twice as long after each busy answer of the same node.
constexpr std::uint64_t growing_wait_ms(std::uint32_t wait_s, unsigned busy_answers) {
  const std::uint64_t named = named_wait_ms(wait_s);
  return std::max(named, std::min(named << std::min(busy_answers, 6U), longest_wait_ms));
}

}  // namespace quorate::coordinator
