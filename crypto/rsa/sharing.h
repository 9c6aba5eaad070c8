// What everybody may know of an RSA key that exists as shares. Numbers are big-endian, without
// leading zeros; the public exponent is always 65537.

#pragma once

#include <cstdint>
#include <vector>

#include "crypto/base/bytes.h"

namespace quorate::rsa {

struct Sharing {
  Bytes modulus;                 // N
  Bytes scale;                   // K: the shares are of K times the private exponent
  std::uint32_t share_bits = 0;  // B: no share is longer
  std::uint32_t refreshes = 0;
  std::uint16_t threshold = 0;
  Bytes base;                            // v
  std::vector<Bytes> verification_keys;  // v_1 .. v_n

  friend bool operator==(const Sharing& a, const Sharing& b);
};

// What one member deals in a refresh or a reshare: resharing.h.
struct SubDeal {
  std::vector<Bytes> commitments;  // v to each coefficient but the constant, as long as the modulus
  std::vector<Bytes> envelopes;    // for receivers 1..n
};

}  // namespace quorate::rsa
