// Field elements modulo p = 2^255 - 19. Reduction is lazy: any number below 2^256 is a valid
// representation, and `canonical()` reduces it fully.

#pragma once

#include <bit>

#include "crypto/base/bytes.h"

namespace quorate::vartime {

struct Element {
  std::uint64_t limb[4];  // least significant first
};

inline constexpr std::uint64_t top_bit = std::uint64_t{1} << 63;

// Loads a 256-bit little-endian number without reducing it.
inline Element number_in(const ByteArray<32>& bytes) {
  auto out = std::bit_cast<Element>(bytes);
  if constexpr (std::endian::native == std::endian::big) {
    for (std::uint64_t& limb : out.limb) limb = __builtin_bswap64(limb);
  }
  return out;
}

// Adds `small` to `a` modulo 2^256. Returns true if the addition overflowed.
inline bool add_small(Element& a, std::uint64_t small) {
  for (std::uint64_t& limb : a.limb) {
    limb += small;
    if (limb >= small) return false;
    small = 1;
  }
  return true;
}

// Returns the little-endian encoding of the unique representative below p.
inline ByteArray<32> canonical(Element a) {
  const std::uint64_t top = a.limb[3] >> 63;
  a.limb[3] &= ~top_bit;
  add_small(a, 19 * top);
  Element less_p = a;
  add_small(less_p, 19);
  less_p.limb[3] ^= top_bit;
  if (less_p.limb[3] < top_bit) a = less_p;
  return std::bit_cast<ByteArray<32>>(number_in(std::bit_cast<ByteArray<32>>(a)));
}

inline bool operator==(const Element& a, const Element& b) { return canonical(a) == canonical(b); }

}  // namespace quorate::vartime
