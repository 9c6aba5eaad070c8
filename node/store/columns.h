// Our numbers are unsigned, and SQLite's are signed.

#pragma once

#include <algorithm>
#include <cstdint>

namespace quorate::store {

// For what is only compared for equality, or is small.
inline std::int64_t as_bits(std::uint64_t value) { return static_cast<std::int64_t>(value); }
// For what must keep its order: "for ever" stays the latest.
inline std::int64_t as_time(std::uint64_t value) {
  return as_bits(std::min<std::uint64_t>(value, INT64_MAX));
}

}  // namespace quorate::store
